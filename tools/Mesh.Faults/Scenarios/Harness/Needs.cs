namespace Mesh.Faults.Scenarios;

/// <summary>What a scenario needs from the machine, besides processes on the loopback, which any user can start.</summary>
[Flags]
internal enum Needs
{
    /// <summary>Nothing else.</summary>
    Processes = 0,

    /// <summary>A network that it can break. This requires root, and <c>.ci/suites/faults</c> to set it up.</summary>
    Network = 1,

    /// <summary>Programs of PostgreSQL, with which it starts a server of its own.</summary>
    Postgres = 2,

    Prometheus = 4,

    PgBouncer = 8,

    /// <summary>gcc, for a library that moves the clocks of a process.</summary>
    Compiler = 16,

    /// <summary>A container engine. A run in network namespaces cannot reach its containers.</summary>
    Docker = 32,
}
