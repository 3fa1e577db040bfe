namespace Mesh.Benchmarks.Forwarding;

/// <summary>Signals to processes that are no faults. The values are those of Linux's signals.</summary>
internal enum ProcessSignal
{
    /// <summary>SIGHUP: some programs reload their configuration.</summary>
    Hangup = 1,

    /// <summary>SIGCONT: ends a freeze.</summary>
    Continue = 18,
}
