using System.Collections.Immutable;
using Mesh.Gateway.Http;
using Mesh.Upstreams;

namespace Mesh.Gateway.Forwarding;

/// <summary>Validates changes of upstreams, and applies them.</summary>
internal sealed class UpstreamChanges(UpstreamRegistry registry, TimeProvider clock)
{
    private const string Invalid = "invalid-upstream";

    /// <summary>Validates new settings of an upstream, and its instances if there are any.</summary>
    internal async Task<UpstreamDecision> PutAsync(string service, ReadOnlyMemory<byte> body)
    {
        var (changes, faults) = Reader.ReadUpstream(service, body, registry.View);
        return faults.IsEmpty ? await DecideAsync(changes) : Refused(faults);
    }

    /// <summary>Validates a new or changed instance, or an instance's heartbeat.</summary>
    internal async Task<UpstreamDecision> PutInstanceAsync(string service, string id, ReadOnlyMemory<byte> body, bool replaces)
    {
        var (change, faults) = Reader.ReadInstance(
            service, id, body, registry.View, replaces, clock.GetUtcNow().UtcTicks);
        return change is null ? Refused(faults) : await DecideAsync([change]);
    }

    /// <summary>Validates the removal of an upstream with its instances; what configurations define stays.</summary>
    internal UpstreamDecision Remove(string service)
    {
        if (registry.View.Find(service) is not { } upstream)
        {
            return new([], ForwardRequests.Unknown(service, registry.Table));
        }

        ImmutableArray<UpstreamChange> changes =
        [
            .. upstream.Source == UpstreamSource.Api
                ? [new UpstreamChange(EntryKey.Settings(service), null)]
                : Array.Empty<UpstreamChange>(),
            .. upstream.Instances
                .Where(placed => placed.Source == UpstreamSource.Api)
                .Select(placed => new UpstreamChange(EntryKey.Instance(placed.Instance), null)),
        ];
        return changes.IsEmpty ? Configured($"mesh.upstreams.{service}") : new(changes);
    }

    /// <summary>Validates the removal of an instance, whose running requests still finish.</summary>
    internal UpstreamDecision RemoveInstance(string service, string id)
    {
        if (registry.View.Find(service) is not { } upstream)
        {
            return new([], ForwardRequests.Unknown(service, registry.Table));
        }

        return upstream.Instances.FirstOrDefault(placed => placed.Instance.Id == id) switch
        {
            null => new([], new GatewayFault(
                StatusCodes.Status404NotFound, "unknown-instance", $"The upstream {service} has no instance \"{id}\".")),
            { Source: UpstreamSource.Api } placed => new([new UpstreamChange(EntryKey.Instance(placed.Instance), null)]),
            { Source: UpstreamSource.Dns } => new([], new GatewayFault(
                StatusCodes.Status409Conflict, "resolved",
                $"The instance \"{id}\" of {service} comes from a DNS record. Remove the record from DNS instead.")),
            _ => Configured($"mesh.upstreams.{service}.instances.{id}"),
        };
    }

    /// <summary>Whether the changes only update when an instance was last seen.</summary>
    internal bool IsHeartbeat(ImmutableArray<UpstreamChange> changes) => changes is [{ Entry: InstanceEntry { Instance: var instance } }]
        && registry.View.Find(instance.Service)?.Instances
            .Any(placed => placed.Source == UpstreamSource.Api && placed.Instance.Equals(instance)) == true;

    /// <summary>Applies validated changes.</summary>
    internal Task<ChangeResult> ApplyAsync(ImmutableArray<UpstreamChange> changes) => registry.ChangeAsync(changes, IsHeartbeat(changes));

    /// <summary>Why changes could not be applied; null when they were.</summary>
    internal static GatewayFault? FaultOf(ChangeResult end) => end switch
    {
        ChangeResult.Full => new(StatusCodes.Status400BadRequest, Invalid,
            "Cannot store the change: the shared upstream registry is full. Register fewer instances or less metadata."),
        ChangeResult.Taken => new(StatusCodes.Status409Conflict, "taken",
            "Another server has just registered with this id. Use a different id, or add ?replace=true to the request."),
        ChangeResult.Failed =>
            new(StatusCodes.Status503ServiceUnavailable, "not-stored", "The change could not be stored. See the node's log for the cause."),
        _ => null,
    };

    private ChangeReader Reader => new(registry.Declared.Settings);

    /// <summary>Refuses changes that would make a node forward requests to a gateway.</summary>
    private async Task<UpstreamDecision> DecideAsync(ImmutableArray<UpstreamChange> changes)
    {
        var faults = await Task.WhenAll(changes
            .Select(change => change.Entry)
            .OfType<InstanceEntry>()
            .Select(entry => LoopFaultAsync(entry.Instance.Address)));
        return faults.OfType<string>().ToImmutableArray() is { IsEmpty: false } loops ? Refused(loops) : new(changes);
    }

    private async Task<string?> LoopFaultAsync(Uri address) => await GatewayLoop.FindAsync(address, registry.Gateways) is { } gateway
        ? $"The address {address} is the gateway of a Mesh node ({gateway}), which would create a forwarding loop. "
            + "Use the address of the upstream server."
        : null;

    private static UpstreamDecision Refused(ImmutableArray<string> faults) =>
        new([], new GatewayFault(StatusCodes.Status400BadRequest, Invalid, string.Join(' ', faults)), faults);

    private static UpstreamDecision Configured(string what) => new([], new GatewayFault(
        StatusCodes.Status409Conflict, "configured",
            $"{what} is defined in the configuration of a node. Remove it from that configuration instead."));
}
