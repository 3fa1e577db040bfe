using Mesh.Storage;

namespace Mesh.Primitives;

/// <summary>
/// The mechanisms behind Mesh's guarantees. A test can switch off each one, to check that its
/// scenario then fails; configuration can't.
/// </summary>
internal sealed record Safeguards
{
    /// <summary>All safeguards on, as on every node outside tests.</summary>
    public static Safeguards All { get; } = new();

    /// <summary>A request whose id was seen before does not run again.</summary>
    public bool Dedup { get; init; } = true;

    /// <summary>A strict key is served only after its former owners have released it.</summary>
    public bool ReleaseBeforeGain { get; init; } = true;

    /// <summary>Strict work starts only while a majority of voters answers.</summary>
    public bool Lease { get; init; } = true;

    /// <summary>A node learns from the voters, and not from its own clock, whether others may have served its stored keys.</summary>
    public bool ConfirmedReads { get; init; } = true;

    /// <summary>A node finishes its requests before it leaves.</summary>
    public bool Drain { get; init; } = true;

    /// <summary>A cluster forms only with a majority of voters.</summary>
    public bool GuardedForming { get; init; } = true;

    /// <summary>Routes avoid suspect nodes.</summary>
    public bool Suspicion { get; init; } = true;

    /// <summary>A request to a typed service with a store that has run before gets its stored reply.</summary>
    public bool StoredReplies
    {
        get => Store.Replies;
        init => Store = Store with { Replies = value };
    }

    /// <summary>Methods that only read don't see a key as it was before a commit that others may have seen.</summary>
    public bool ReadsAwaitCommits { get; init; } = true;

    /// <summary>A key's live objects are dropped when its state is loaded again, or when changes that they have seen are not stored.</summary>
    public bool LiveObjects { get; init; } = true;

    /// <summary>A method sees the entries of collections only together with the state of the same commit.</summary>
    public bool ReadsOneCommit { get; init; } = true;

    /// <summary>A key that stops waits for a take behind a claim or commit, and releases the messages of that take.</summary>
    public bool ReleasesTakesAhead { get; init; } = true;

    /// <summary>The safeguards of the store. Only table transactions, simulations and the fault suite read them.</summary>
    public StoreSafeguards Store { get; init; } = StoreSafeguards.All;

    /// <summary>The rules of replica mode that are switched off.</summary>
    public ReplicaRule DisabledRules { get; init; }

    /// <summary>Whether a rule of replica mode is switched on.</summary>
    public bool Applies(ReplicaRule rule) => (DisabledRules & rule) == 0;

    /// <summary>The rules of shared commits that are switched off.</summary>
    public BatchRule DisabledBatchRules { get; init; }

    /// <summary>Whether a rule of shared commits is switched on.</summary>
    public bool Applies(BatchRule rule) => (DisabledBatchRules & rule) == 0;
}
