namespace Mesh.Upstreams;

/// <summary>
/// What the node needs to forward to HTTP servers. Set by a gateway that is added after the host's services have been built.
/// </summary>
internal sealed class UpstreamTools
{
    /// <summary>Creates what probes instances; null in a program that forwards nothing.</summary>
    public Func<IInstanceProber>? Prober { get; set; }

    /// <summary>Creates what resolves DNS names of upstreams; null in a program that forwards nothing.</summary>
    public Func<INameResolver>? Resolver { get; set; }
}
