namespace Mesh.Tests.Support;

/// <summary>Settings for real nodes of tests, which share few processors with many others, and compile their code as they go.</summary>
internal static class BusyMachine
{
    /// <summary>How long a test waits for what must happen, unless it has a limit of its own.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Longer limits for requests, connections and probes; a test of such a limit sets its own. No slow start: a node that took over 10 s
    /// to join would not get all of its keys.
    /// </summary>
    public const string Limits = """
        mesh.requests.default-deadline = 30s
        mesh.http.connect-timeout = 30s
        mesh.upstream-defaults.check.timeout = 30s
        mesh.upstream-defaults.check.suspect-after = 10s
        mesh.upstream-defaults.slow-start = 0s
        mesh.service-defaults.slow-start = 0s
        mesh.service-defaults.max-queue-wait = 30s
        """;

    /// <summary>The same, and no suspicion of a node that only waits for a processor.</summary>
    public const string LimitsAndDetection = $$"""
        {{Limits}}
        mesh.detection { min-ping-timeout = 3s, min-deviation = 500ms }
        """;
}
