using Akka.Configuration;
using Mesh.Configuration;

namespace Mesh.Tests.Support;

/// <summary>The options of a node, from the recommended defaults and a test's settings.</summary>
internal static class TestOptions
{
    private static readonly Lazy<MeshOptions> Defaults = new(() => Read("")); // read once: thousands of tests and simulated nodes ask

    public static MeshOptions Of(string hocon = "") => hocon is "" ? Defaults.Value : Read(hocon);

    private static MeshOptions Read(string hocon)
    {
        var (options, faults) = MeshOptionsReader.Read(ConfigurationFactory.ParseString(
            $$"""
            mesh.node { name = node1, data-port = 0 }
            {{hocon}}
            """));
        return options ?? throw new InvalidOperationException(string.Join(' ', faults));
    }
}
