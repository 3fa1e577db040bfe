using Akka.Configuration;
using Akka.Hosting;
using Mesh.Hosting;
using Mesh.Primitives;

namespace Mesh.TestKit.Nodes;

/// <summary>
/// Keeps Cluster Singleton and Cluster Sharding away from the test's client node. That node is the oldest member, and does not run the
/// application's actors, so nothing would start if it were chosen.
/// </summary>
internal static class ApplicationRole
{
    private const string Role = "application";

    private static readonly string[] Settings = ["akka.cluster.singleton.role", "akka.cluster.singleton-proxy.role", "akka.cluster.sharding.role"];

    public static void AddTo(MeshBuilder mesh)
    {
        if (mesh.AkkaCallbacks is not null)
        {
            mesh.ConfigureAkka(Add);
        }
    }

    private static void Add(AkkaConfigurationBuilder akka)
    {
        var config = akka.Configuration.GetOrElse(Config.Empty);
        var roles = config.GetStringList(ControlledSettings.Roles, []).Union([Role]).Select(SettingsTree.Quote);
        var lines = Settings.Where(setting => config.GetString(setting, "") is "").Select(setting => $"{setting} = {Role}");
        akka.AddHocon(string.Join('\n', lines.Append($"{ControlledSettings.Roles} = [{string.Join(", ", roles)}]")), HoconAddMode.Prepend);
    }
}
