namespace Mesh.Benchmarks.Failover;

/// <summary>A fault of a node. The values are those of Linux's signals.</summary>
internal enum NodeFault
{
    /// <summary>SIGKILL: the process ends, and its connections close.</summary>
    Kill = 9,

    /// <summary>SIGSTOP: the process is frozen, and its connections stay open.</summary>
    Stop = 19,
}
