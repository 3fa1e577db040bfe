using Mesh.Primitives;

namespace Mesh.FailureDetection;

/// <summary>What a node does when it cannot serve.</summary>
/// <param name="IsEnabled">Whether this replica may stand aside. It stands in for other replicas in either case.</param>
/// <param name="MayForceExit">Whether the node may end its process with a <see cref="ForcedExit"/>.</param>
internal sealed record StandAsideOptions(bool IsEnabled = true, bool MayForceExit = true)
{
    public const string Key = "mesh.cluster.stand-aside";

    public static StandAsideOptions Read(SettingsReader settings) => new(settings.Flag(Key), settings.Flag("mesh.drain.force-exit"));
}
