namespace Mesh.Keys;

/// <summary>What a node must provide to a service because of a constructor parameter. A value includes the values that it depends on.</summary>
[Flags]
internal enum ServiceNeeds
{
    None = 0,

    /// <summary>Each request must name a key.</summary>
    Key = 1,

    /// <summary>The service may call other services.</summary>
    Calls = 1 << 1,

    /// <summary>The requests that can change a key run one at a time.</summary>
    KeyQueue = 1 << 2,

    /// <summary>Each call has a unit of work.</summary>
    UnitOfWork = (1 << 3) | KeyQueue,

    /// <summary>The service's keys must be stored.</summary>
    Store = (1 << 4) | UnitOfWork,

    /// <summary>The node offers topics, and a key in memory has an outbox.</summary>
    Topics = (1 << 5) | UnitOfWork,

    /// <summary>Each active key has live objects, timers and hooks.</summary>
    LiveKey = (1 << 6) | UnitOfWork,

    /// <summary>Calls read entries from the store.</summary>
    Collections = (1 << 7) | Store,

    /// <summary>Parts may enlist participants in the key's commit.</summary>
    CommitParticipants = (1 << 8) | Store,

    /// <summary>Keys can ask to be kept active.</summary>
    KeepActive = (1 << 9) | Store | LiveKey,

    /// <summary>Each call has a dependency injection scope, which its parts can use and keep.</summary>
    Scope = (1 << 10) | UnitOfWork,

    /// <summary>The store must support transactions on the application's tables. Each message has its own commit.</summary>
    Tables = (1 << 11) | CommitParticipants | Scope,
}
