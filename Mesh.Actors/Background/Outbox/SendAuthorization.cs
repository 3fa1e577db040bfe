using System.Collections.Concurrent;
using System.Collections.Immutable;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>
/// Gives a message from outside a key the decision of <c>[Authorize]</c> that the same call would get, and records which checks are left
/// to the node that delivers it. Thread-safe.
/// </summary>
/// <param name="pipeline">Provides the authorization filter.</param>
/// <param name="options">The settings of <c>AddAuthorization</c>.</param>
/// <param name="classes">The services that this process knows.</param>
/// <param name="isNode">
/// Whether this process is a node. The nodes repeat the authorization of any other process, because its policies and handlers are
/// registered apart from Mesh's configuration, and cannot be compared with those of the nodes.
/// </param>
internal sealed class SendAuthorization(
    CallPipeline pipeline, MeshAuthorizationOptions options, IReadOnlyList<ServiceClass> classes, bool isNode)
{
    private readonly Dictionary<string, ServiceClass> _classes = classes.ToDictionary(service => service.Contract.Name);
    private readonly ConcurrentDictionary<(string Service, string Method), ImmutableArray<object>?> _attributes = new();

    private PassedChecks Filtered => field ??= PassedChecks.None.WithFilters(pipeline.GetSendFilters());

    /// <summary>Returns the call to store, and the check that must pass first, if there is one.</summary>
    /// <param name="to">The receiver.</param>
    /// <param name="stored">The call, which has passed the send filters.</param>
    /// <param name="call">The call as the application has made it; null for an event or a cancellation.</param>
    public (StoredCall Call, SendCall? Check) Prepare(DurableKey to, StoredCall stored, RecordedCall? call)
    {
        var context = stored.Context;
        if (call is null || !options.ChecksSend(context))
        {
            return (stored with { Checks = Filtered }, null);
        }

        var classAttributes = _classes.ContainsKey(to.Service) ? _attributes.GetOrAdd((to.Service, call.Method), FindAttributes) : null;
        var attributes = classAttributes ?? call.Source.Method.Attributes;
        if (!AttributePolicy.IsRequired(attributes))
        {
            return (stored with { Checks = Filtered }, null);
        }

        var isCheckedOnDelivery = classAttributes is null || !isNode;
        return (
            stored with { Checks = isCheckedOnDelivery ? Filtered : Filtered.WithAuthorization() },
            new SendCall(pipeline.Authorization, to.Service, to.Key, call.Source, attributes, context) { IsCheckedOnDelivery = isCheckedOnDelivery });
    }

    private ImmutableArray<object>? FindAttributes((string Service, string Method) target)
    {
        var service = _classes[target.Service];
        return service.Contract.Find(target.Method) is { } method ? service.GetAttributes(method) : null;
    }
}
