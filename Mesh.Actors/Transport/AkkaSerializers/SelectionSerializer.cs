using Akka.Actor;
using Akka.Configuration;
using Mesh.Remoting;
using Mesh.Transport;

namespace Mesh.Serialization;

/// <summary>Reads actor selections, and reports those that Akka.Remote is about to drop. Akka.Remote logs them only at the debug level.</summary>
internal sealed class SelectionSerializer(ExtendedActorSystem actors, Config settings) : GuardedSerializer(actors, settings)
{
    private protected override object Read(byte[] bytes, string manifest, Type? type)
    {
        var message = base.Read(bytes, manifest, type);
        if (message is ActorSelectionMessage { Elements: [_, ..] elements }
            && "/" + string.Join('/', elements.Select(element => element.ToString())) is var path
            && SelectionPaths.IsDropped(system, path)
            && system.Settings.Setup.Get<RemotingSetup>() is { HasValue: true } setup)
        {
            setup.Value.Dropped?.ReportSelection(path);
        }

        return message;
    }
}
