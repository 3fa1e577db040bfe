namespace Mesh.Upstreams;

/// <summary>Probes instances. Thread-safe.</summary>
internal interface IInstanceProber
{
    /// <summary>Sends one probe. Never throws; ends by the check's timeout.</summary>
    Task<ProbeResult> ProbeAsync(UpstreamInstance instance, UpstreamDefinition upstream);
}
