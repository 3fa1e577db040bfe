using System.Collections.Immutable;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Primitives;
using Mesh.Serialization;
using Mesh.Upstreams;

namespace Mesh.Tests.Support;

/// <summary>Reads the settings of upstreams as a gateway does.</summary>
internal static class TestUpstreams
{
    public static UpstreamOptions Options(string hocon = "")
    {
        var (options, faults) = Read(hocon);
        Assert.Empty(faults);
        return options;
    }

    public static UpstreamRoutingOptions Routing(string hocon = "") => UpstreamRoutingOptions.Create(Options(hocon).Http, TestOptions.Of(hocon));

    /// <summary>Returns the errors that the node finds in the keys, and then those that the gateway finds in the values.</summary>
    public static string[] Faults(string hocon) => [.. TestDeployment.Read(hocon).Faults.Concat(Read(hocon).Faults).Select(TestDeployment.WithoutOrigin)];

    /// <summary>Creates the serializer of a node that has a gateway.</summary>
    public static MeshSerializer CreateSerializer()
    {
        var modules = new NodeModules();
        modules.Add(UpstreamFormat.Instance);
        return new(null, modules);
    }

    private static (UpstreamOptions Options, ImmutableArray<string> Faults) Read(string hocon)
    {
        var settings = new SettingsReader(MeshConfig.Load([new HoconSource("node.conf", hocon)], _ => null).Config!, Config.Empty);
        return (UpstreamOptions.Read(settings), settings.Faults);
    }
}
