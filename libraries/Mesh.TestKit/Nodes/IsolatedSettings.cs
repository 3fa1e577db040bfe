using Akka.Configuration;
using Akka.Configuration.Hocon;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Primitives;

namespace Mesh.TestKit.Nodes;

/// <summary>Removes the settings that would let a test's nodes reach the databases, files and servers of the deployed application.</summary>
internal static class IsolatedSettings
{
    private const string Store = "mesh.state.store";
    private const string Upstreams = "mesh.upstreams";

    private static readonly string[] Locations =
    [
        .. ProgramUnderTest.Stores, "mesh.node.directory", "mesh.node.bind-hostname", "mesh.tls.directory", "mesh.tls.ca", "mesh.tls.certificate",
        "mesh.tls.key", "mesh.http.store", "mesh.audit.file",
    ];

    /// <summary>Returns the keys for which <see cref="Apply"/> removes a value.</summary>
    public static IEnumerable<string> FindRemoved(Config application) =>
        Locations.Append(Upstreams).Where(key => application.GetValue(key) is { } value
            && (value.GetObject() is { } section ? section.Items.Count > 0 : value.GetString() is { Length: > 0 }));

    /// <summary>Returns the application's settings without those locations.</summary>
    /// <param name="application">The settings from the application's code and configuration.</param>
    /// <param name="test">The test's own settings, which the caller puts on top of the result.</param>
    /// <param name="testNamesStore">Whether <paramref name="test"/> replaces the store in memory.</param>
    public static Config Apply(Config application, Config test, bool testNamesStore)
    {
        var values = Locations.ToDictionary(key => key, _ => "");
        var hasNoStore = "memory".Equals(application.GetString(Store), StringComparison.OrdinalIgnoreCase);
        values[Store] = hasNoStore && !testNamesStore ? "memory" : "auto";

        // A test's nodes open no pbm port. A public address would be refused without the certificates, and a port can equal a node's port.
        values["petabridge.cmd.host"] = "127.0.0.1";
        values["petabridge.cmd.port"] = "0";

        // The rules of replica mode still apply, unless the test has chosen a store that replicas cannot use.
        if (FindRemoved(application).Contains(ClusterOptionsReader.Postgres))
        {
            values[ClusterOptionsReader.Postgres] = testNamesStore
                ? test.GetString("mesh.state.postgres", "")
                : PostgresRegistration.MissingPlaceholder;
        }

        // Sections are merged, so a text has to replace the section of upstreams before an empty section can.
        values[Upstreams] = "";
        var layer = new HoconObject();
        foreach (var (key, value) in values)
        {
            HoconTree.Set(layer, key.Split('.'), HoconTree.Text(value, "the test kit"));
        }

        return MergedConfig.Create(ConfigurationFactory.ParseString($"{Upstreams} {{}}"), MergedConfig.Create(HoconTree.ConfigOf(layer), application));
    }
}
