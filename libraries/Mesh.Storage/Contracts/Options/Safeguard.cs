namespace Mesh;

/// <summary>A mechanism behind one of Mesh's guarantees. A test switches it off, to prove that the test's scenario then fails.</summary>
/// <remarks>The list is in this assembly because every assembly with a safeguard references it. The values are never stored.</remarks>
internal enum Safeguard
{
    // Cluster and routing

    /// <summary>A request whose id was seen before does not run again.</summary>
    Deduplication,

    /// <summary>A strict key is served only after its former owners have released it.</summary>
    ReleaseBeforeTakeover,

    /// <summary>Strict work starts only while a majority of voters answers.</summary>
    Lease,

    /// <summary>A node learns from the voters, and not from its own clock, whether other nodes may have served its stored keys.</summary>
    ConfirmedReads,

    /// <summary>A node finishes its requests before it leaves.</summary>
    Drain,

    /// <summary>A cluster forms only with a majority of voters.</summary>
    FormWithQuorum,

    /// <summary>Routes avoid suspect nodes.</summary>
    AvoidSuspects,

    // Stored keys

    /// <summary>A repeated request gets its stored reply, and changes nothing.</summary>
    StoredReplies,

    /// <summary>Read-only methods do not see a key as it was before a commit that other callers may have seen.</summary>
    ReadsAwaitCommits,

    /// <summary>A key's live objects are dropped when its state is reloaded, or when changes that they saw are not stored.</summary>
    DropStaleLiveObjects,

    /// <summary>A method sees the entries of collections only together with the state of the same commit.</summary>
    ReadsOneCommit,

    /// <summary>A key that stops releases the messages that were fetched together with a claim or commit.</summary>
    ReleasePrefetchedMessages,

    // The store. The SQL databases read only the two switches for the application's tables.

    /// <summary>Only the holder of a key's latest claim may write it.</summary>
    CheckClaim,

    /// <summary>A commit succeeds only on the version that its state was read from, and takes effect once.</summary>
    CheckVersion,

    /// <summary>All changes of a commit are stored in one transaction.</summary>
    OneTransaction,

    /// <summary>A message is identified by its receiver and its id, not by its number alone, which may be reused.</summary>
    MessageIds,

    /// <summary>The stored replies to the calls of a message or a reminder are kept while that message or reminder exists.</summary>
    KeepRepliesForMessages,

    /// <summary>Messages are returned in the order in which they were sent.</summary>
    MessageOrder,

    /// <summary>A take behind a commit has its own transaction, so that the commit still waits for the disk.</summary>
    SeparateTakes,

    /// <summary>The entries of collections and the values of indexes are stored in the same transaction as the state.</summary>
    RowsInCommit,

    /// <summary>A change of state without a value for a registered index adds its key to that index's backlog.</summary>
    IndexBacklog,

    /// <summary>An index that is being built gets a value only if the key still has the state from which the value was computed.</summary>
    IndexComparesState,

    /// <summary>A query is answered only if its indexes are complete.</summary>
    CompleteIndexes,

    /// <summary>A commit that has lost its claim also rolls back the changes to the application's tables.</summary>
    TableGuard,

    /// <summary>A commit that includes the application's tables is never sent again after a lost connection.</summary>
    TableCommitsSentOnce,

    // Shared commits

    /// <summary>A refusal, an exception and the result of a call without changes wait for the commit of the earlier calls.</summary>
    RepliesAwaitBatch,

    /// <summary>If the store refuses a shared commit, only a call that is at fault fails.</summary>
    SplitRefusedBatch,

    /// <summary>A batch has at most one attempt of a call.</summary>
    OneAttemptPerBatch,

    /// <summary>A method's own calls wait for the commit of the earlier calls.</summary>
    CommitBeforeCalls,

    /// <summary>A slow method does not hold back the commit of the earlier calls.</summary>
    BatchTimeLimit,

    /// <summary>A call is rejected as a cycle only while its caller's method runs, and not during that method's commit.</summary>
    CyclesNeedMethod,

    /// <summary>A few full keys do not take the places of all other keys of their service.</summary>
    QueueShares,

    /// <summary>A late queue that keeps growing rejects the excess.</summary>
    LoadShedding,

    /// <summary>A call that is about to time out does not share a commit with calls that have time.</summary>
    SimilarDeadlines,

    // Replica mode

    /// <summary>A reply that no commit confirms is sent only after the key was compared with its row.</summary>
    CompareWithStore,

    /// <summary>A request uses only a comparison that was sent after the request had arrived.</summary>
    CompareAfterArrival,

    /// <summary>A comparison counts only while the store has recently accepted a write.</summary>
    RequireWritableStore,

    /// <summary>A node refuses to start with a strict service whose state is not stored.</summary>
    RefuseStrictInMemory,

    /// <summary>A node stands in for the owner of a key when its own link finds the owner absent, and not earlier.</summary>
    StandInWhenAbsent,

    /// <summary>When a replica stands aside or returns, a running call, message or reminder finishes where it began.</summary>
    RunningWorkStays,

    /// <summary>A read takes no claim while another cluster uses the store.</summary>
    ReadWithoutClaim,

    /// <summary>Only the largest cluster runs messages and reminders.</summary>
    OneClusterRunsMessages,

    /// <summary>The ages of rows count only after the table has been readable for a while.</summary>
    WaitUntilSettled,

    /// <summary>A node accepts only the certificates and the bootstrap messages of nodes that have a row.</summary>
    TrustOnlyListedNodes,

    /// <summary>A node forms no cluster while an older node or a cluster may still answer.</summary>
    WaitForNodesAhead,

    /// <summary>A member admits nodes only while the cluster can make them full members.</summary>
    AdmitOnlyWhenStable,

    /// <summary>The cluster admits only a few nodes at a time.</summary>
    PaceJoins,

    /// <summary>An unreachable member that no longer writes its row is marked as Down, whatever other members do.</summary>
    RemoveDeadMembers,

    /// <summary>After a network partition, only the largest side keeps running.</summary>
    KeepLargestSide,

    /// <summary>A node outside the largest cluster restarts when that cluster would admit it.</summary>
    MergeClusters,

    /// <summary>The cluster waits longer before it removes unreachable members that are still running.</summary>
    WaitForRunningMembers,

    /// <summary>A node forms no cluster before the younger nodes in its first listing have answered.</summary>
    AskSimultaneousNodes,

    /// <summary>Ended instances are deleted in bulk. Otherwise each deletion costs a claim and two commits.</summary>
    DeleteInBulk,

    /// <summary>A bulk deletion leaves a key that is in memory to its owner.</summary>
    BulkDeletionSkipsActiveKeys,

    // Workflows. Keep this group last, because RuleTests requires a test for each member from here on.

    /// <summary>A replay must arrive at the stored open operations.</summary>
    OpenOperationsMatch,

    /// <summary>Two operations of an instance cannot have the same name.</summary>
    UniqueOperationNames,

    /// <summary>A replay delivers outcomes in their recorded order.</summary>
    RecordedOrder,

    /// <summary>New events are taken in the order of their times.</summary>
    EventOrder,

    /// <summary>A step begins only after the commit that schedules it.</summary>
    StepsBeginAfterCommit,

    /// <summary>Only the current attempt of a step can report its outcome.</summary>
    OnlyCurrentAttemptCounts,

    /// <summary>A node renews the leases of the steps that it runs.</summary>
    StepLeasesAreRenewed,

    /// <summary>A step whose lease expires repeatedly blocks its instance.</summary>
    LostAttemptsBlock,

    /// <summary>A node that drains hands its steps back.</summary>
    DrainSteps,

    /// <summary>A step gets a copy of the variables that it captures.</summary>
    StepsGetCopies,

    /// <summary>A step that refuses is not retried.</summary>
    RefusalsAreFinal,

    /// <summary>A signal that arrives before the workflow waits for it is stored.</summary>
    SignalsAreStored,

    /// <summary>A receive that nothing awaits leaves its signal in the queue.</summary>
    SignalsWaitForAnAwait,

    /// <summary>A canceled step is awaited, so that its success is not lost.</summary>
    CancellationAwaitsSteps,

    /// <summary>An instance ends only when no step or call is open.</summary>
    EndAwaitsWork,

    /// <summary>A bug blocks an instance, instead of failing it.</summary>
    BugsBlock,

    /// <summary>A loop deletes the history of its finished rounds.</summary>
    LoopsDiscardRounds,

    /// <summary>A replay must reach every recorded operation that is not retired.</summary>
    ReplayCoversHistory,

    /// <summary>An added operation without a result runs late, instead of being skipped.</summary>
    AddedOperationsRunLate,

    /// <summary>A method that continues on another thread, or waits for no operation, blocks its instance.</summary>
    OneThread,

    /// <summary>A replay by the same build cannot add an operation.</summary>
    SameBuildReplaysExactly,

    /// <summary>A node reports all attempts of an instance that have ended in one request.</summary>
    BatchedReports,

    /// <summary>An attempt whose lease may have expired does not begin.</summary>
    StepsBeginWithinLease,

    /// <summary>A replay that skips the finished rounds of a loop keeps the view that those rounds have set.</summary>
    ViewsSurviveLoops,

    /// <summary>An instance that uses a feature of the extended format is stored in that format.</summary>
    FeaturesRaiseFormat,

    /// <summary>A repeated call finds the request that its first attempt has stored.</summary>
    RequestsAreStoredOnce,

    /// <summary>The end of an instance or of a round refuses its open requests.</summary>
    OpenRequestsAreRefused,

    /// <summary>Each run has its own ID, and with it its own step IDs and children.</summary>
    RunsAreSeparate,

    /// <summary>An instance is not retried if it has acted on its failure.</summary>
    RetriesRespectCompensation,

    /// <summary>Only the current attempt of a step can store a checkpoint, and the checkpoint must be newer than the stored one.</summary>
    OnlyCurrentCheckpointsCount,

    /// <summary>A step that makes progress is not treated as the cause of crashes.</summary>
    ProgressResetsLostAttempts,

    /// <summary>Every commit that ends an attempt releases its slot.</summary>
    EndedAttemptsRelease,

    /// <summary>An instance that cannot use a grant releases it.</summary>
    UnusedGrantsAreReleased,

    /// <summary>A limit asks its old holders whether they still need their slots.</summary>
    HoldersAreChecked,

    /// <summary>A step that waits long asks its limit again.</summary>
    WaitersAskAgain,

    /// <summary>A caller that waits for an answer does not delay the drain of its node, and follows its key.</summary>
    RequestsYieldToHandover,

    /// <summary>A parent does not get the outcome of a later run of its child.</summary>
    ParentsGetTheirOwnRun,

    /// <summary>A signal that can restart its instance, and that a run has not received, starts the next run.</summary>
    UnreceivedSignalsRestart,
}
