namespace Mesh.Workflows;

/// <summary>The rules behind the guarantees of workflows. A test can switch one off, to check that its scenario then fails.</summary>
[Flags]
internal enum WorkflowRule : long
{
    None = 0,

    /// <summary>A replay must arrive at the stored open operations.</summary>
    OpenOperationsMatch = 1 << 0,

    UniqueNames = 1 << 1,

    /// <summary>A replay delivers outcomes in their recorded order.</summary>
    RecordedOrder = 1 << 2,

    /// <summary>New events are taken in the order of their times.</summary>
    EventOrder = 1 << 3,

    StepsBeginAfterCommit = 1 << 4,

    OnlyCurrentAttemptCounts = 1 << 5,

    LeasesAreRenewed = 1 << 6,

    LapsesBlock = 1 << 7,

    /// <summary>A node that drains hands its steps back.</summary>
    Drain = 1 << 8,

    StepsGetCopies = 1 << 9,

    RefusalsAreFinal = 1 << 10,

    SignalsAreStored = 1 << 11,

    /// <summary>A receive that nothing awaits leaves its signal in the queue.</summary>
    SignalsWaitForAnAwait = 1 << 12,

    /// <summary>A cancelled step is awaited, so that a success stays one.</summary>
    CancellationAwaitsSteps = 1 << 13,

    /// <summary>An instance ends only when no step or call is open.</summary>
    EndAwaitsWork = 1 << 14,

    /// <summary>A bug blocks an instance, instead of failing it.</summary>
    BugsBlock = 1 << 15,

    LoopsDiscardRounds = 1 << 16,

    /// <summary>All that is recorded must be asked for again, or be retired.</summary>
    RecordedIsAskedFor = 1 << 17,

    /// <summary>An added operation without a result runs late, instead of being skipped.</summary>
    CatchUp = 1 << 18,

    /// <summary>A method that continues on another thread, or waits for no operation, blocks its instance.</summary>
    OneThread = 1 << 19,

    SameBuildReplaysExactly = 1 << 20,

    /// <summary>A node reports all attempts of an instance that have ended in one request.</summary>
    BatchedReports = 1 << 21,

    /// <summary>An attempt whose lease may have expired does not begin.</summary>
    StepsBeginWithinLease = 1 << 22,

    /// <summary>A replay that skips the finished rounds of a loop keeps the view that those rounds have set.</summary>
    ViewsSurviveLoops = 1 << 23,

    /// <summary>An instance that uses a feature which older nodes lack has a format that those nodes do not load.</summary>
    FeaturesRaiseFormat = 1 << 24,

    /// <summary>A repeated call finds the request that its first attempt has stored.</summary>
    RequestsAreStoredOnce = 1 << 25,

    /// <summary>The end of an instance or of a round refuses its open requests.</summary>
    OpenRequestsAreRefused = 1 << 26,

    /// <summary>Each run has its own ID, and with it its own step IDs and children.</summary>
    RunsAreSeparate = 1 << 27,

    /// <summary>An instance is not retried if it has acted on its failure.</summary>
    RetriesRespectCompensation = 1 << 28,

    /// <summary>Only the current attempt of a step can store a checkpoint, and only a later one.</summary>
    OnlyCurrentCheckpointsCount = 1 << 29,

    /// <summary>A step that makes progress is not taken for the cause of crashes.</summary>
    ProgressResetsLapses = 1 << 30,

    /// <summary>Every commit that ends an attempt releases its slot.</summary>
    EndedAttemptsRelease = 1L << 31,

    /// <summary>An instance that cannot use a grant releases it.</summary>
    UnusedGrantsAreReleased = 1L << 32,

    /// <summary>A limit asks its old holders whether they still need their slots.</summary>
    HoldersAreChecked = 1L << 33,

    /// <summary>A step that waits long asks its limit again.</summary>
    WaitersAskAgain = 1L << 34,

    /// <summary>A caller that waits for an answer does not delay the drain of its node, and follows its key.</summary>
    RequestsYieldToHandover = 1L << 35,

    /// <summary>A parent does not get the outcome of a later run of its child.</summary>
    ParentsGetTheirOwnRun = 1L << 36,

    /// <summary>A signal that can restart its instance, and that a run has not received, starts the next run.</summary>
    UnreceivedSignalsRestart = 1L << 37,
}
