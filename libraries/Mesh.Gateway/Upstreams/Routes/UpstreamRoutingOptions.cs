using Mesh.Configuration;

namespace Mesh.Upstreams;

/// <summary>The settings by which this node routes requests to upstreams.</summary>
/// <param name="Http">How requests are forwarded, and how many probes may run at once.</param>
/// <param name="Zone">This node's zone; empty for none.</param>
/// <param name="PointsPerWeight">How many points on the ring an instance of weight 1 has.</param>
/// <param name="Detection">When an instance is suspect.</param>
/// <param name="Ejection">When an instance that keeps failing is ejected.</param>
/// <param name="Retry">When a failed request is retried.</param>
internal sealed record UpstreamRoutingOptions(
    HttpOptions Http, string Zone, int PointsPerWeight, DetectionOptions Detection, EjectionOptions Ejection, RetryOptions Retry)
{
    public static UpstreamRoutingOptions Create(HttpOptions http, MeshOptions node) =>
        new(http, node.Node.Zone, node.Ring.PointsPerWeight, node.Detection, node.Ejection, node.Requests.Retry);
}
