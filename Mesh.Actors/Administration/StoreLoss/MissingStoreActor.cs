using System.Collections.Immutable;
using Akka.Actor;
using Mesh.Membership;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>
/// Keeps a node that lacks the store of its cluster from serving stored keys. <c>/user/mesh/missing-store</c>.
/// <see cref="MissingStorePolicy"/> makes the decisions.
/// </summary>
internal sealed class MissingStoreActor : ReceiveActor
{
    private const string AlarmKind = "state-not-stored";

    private readonly NodeContext _node;
    private readonly Quorum _voters;
    private readonly Action<int, string> _exit;
    private readonly Action<int, string> _leave;

    /// <summary>For each service whose requests are rejected, the name of the last member that had the store.</summary>
    private readonly Dictionary<string, string> _storingMembers = [];

    /// <param name="node">The node's name, log and alarms.</param>
    /// <param name="hosts">The services of this node that have state.</param>
    /// <param name="voters">The voters.</param>
    /// <param name="exit">Ends this node immediately, with an exit code and a reason.</param>
    /// <param name="leave">Ends this node after it has drained.</param>
    public MissingStoreActor(
        NodeContext node, ImmutableArray<KeyedHost> hosts, Quorum voters, Action<int, string> exit, Action<int, string> leave)
    {
        (_node, _voters, _exit, _leave) = (node, voters, exit, leave);
        Receive<MeshView>(view =>
        {
            foreach (var host in hosts)
            {
                // mesh.services.NAME.state = memory is a deliberate choice, which may be rolled out node by node.
                if (!host.Definition.KeepsStateInMemory)
                {
                    RequireStore(view, host);
                }

                UpdateAlarm(view, host);
            }
        });
    }

    private void RequireStore(MeshView view, KeyedHost host)
    {
        var service = host.Definition.Name;
        if (MissingStorePolicy.FindStoringMember(view, service) is not { } storing)
        {
            if (_storingMembers.TryGetValue(service, out var former) && MissingStorePolicy.HasReturnedWithoutStore(view, service, former))
            {
                _storingMembers.Remove(service);
                host.MissingStore = null;
            }

            return;
        }

        _storingMembers[service] = storing.Name;
        var setting = storing.Store == StoreIdentity.ServerId ? "mesh.state.postgres" : "mesh.state.directory";
        var reason = $"Missing store: {storing.Name} stores the state of '{service}', but {_node.Name} does not have that store. "
            + $"Give {_node.Name} the same {setting} as {storing.Name}. To change the store of a cluster, stop all nodes first.";
        var isNew = host.MissingStore is null;
        host.MissingStore = reason;
        switch (MissingStorePolicy.Decide(view, _voters, service, storing))
        {
            case MissingStoreStep.Exit:
                _exit(ExitCode.BadConfiguration, reason);
                break;
            case MissingStoreStep.Leave:
                _leave(ExitCode.BadConfiguration, reason);
                break;
            case MissingStoreStep.RejectRequests when isNew:
                _node.Log.RequestsRejectedWithoutStore(service, reason);
                break;
        }
    }

    private void UpdateAlarm(MeshView view, KeyedHost host)
    {
        var service = host.Definition.Name;
        var members = MissingStorePolicy.FindMembersInMemory(view, service);
        if (members.Length == 0)
        {
            if (host.MissingStore is null)
            {
                _node.Alarms.Clear(AlarmKind, service);
            }

            return;
        }

        var names = string.Join(", ", members);
        var text = $"State is not stored on all nodes: '{service}' is in memory on {names}, and in a store on other nodes. "
            + $"Give all nodes the same mesh.state and mesh.services.{service}.state.";
        if (_node.Alarms.Raise(AlarmKind, service, text))
        {
            _node.Log.StateNotStoredEverywhere(service, names);
        }
    }
}
