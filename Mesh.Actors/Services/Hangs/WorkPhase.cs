namespace Mesh.Services;

/// <summary>How far the work of an active stored key has come.</summary>
internal enum WorkPhase
{
    /// <summary>The key is idle, or its call can still run on another replica without a repeat.</summary>
    NotBegun,

    /// <summary>The turn has begun, and waits for the store before or after a method.</summary>
    Begun,

    /// <summary>The application's code runs.</summary>
    InMethod,

    /// <summary>The work ignores its deadline, so other replicas do not wait for it.</summary>
    Overdue,
}
