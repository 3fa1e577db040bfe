using System.Collections.Concurrent;
using System.Collections.Immutable;
using Mesh.Capabilities;
using Mesh.Contracts;
using Mesh.Invoking;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.MailDelivery;

/// <summary>Gives a message from outside a key the decision of <c>[Authorize]</c> that the same call would get. Thread-safe.</summary>
/// <param name="pipeline">Provides the authorization filter.</param>
/// <param name="options">The settings of <c>AddAuthorization</c>.</param>
/// <param name="classes">The services that this process knows.</param>
internal sealed class SendAuthorization(CallPipeline pipeline, MeshAuthorizationOptions options, IReadOnlyList<ServiceClass> classes)
{
    private readonly Dictionary<string, ServiceClass> _classes = classes.ToDictionary(service => service.Contract.Name);
    private readonly ConcurrentDictionary<(string Service, string Method), ImmutableArray<object>?> _attributes = new();

    private FilterChain Filter => field ??= pipeline.Incoming!.Select<AuthorizationFilter>();

    /// <summary>Returns the context to store with a message, and the check that must pass first, if there is one.</summary>
    public (RequestContext? Context, SendCall? Check) Prepare(DurableKey to, RecordedCall call, RequestContext? context)
    {
        if (context?.Find(MeshUser.ContextName) is null && !AnonymousContext.IsIn(context) && !options.CheckSendsWithoutUser)
        {
            return (context, null);
        }

        var classAttributes = _classes.ContainsKey(to.Service) ? _attributes.GetOrAdd((to.Service, call.Method), FindAttributes) : null;
        var attributes = classAttributes ?? call.Source.Method.Attributes;
        var isRequired = AttributePolicy.IsRequired(attributes);
        var isCheckedOnDelivery = classAttributes is null || (isRequired && !pipeline.Authorizes);
        var check = isRequired && pipeline.Authorizes
            ? new SendCall(Filter, to.Service, to.Key, call.Source, attributes, context) { IsCheckedOnDelivery = isCheckedOnDelivery }
            : null;
        return (isCheckedOnDelivery ? DeliveryCheck.AddTo(context, to.Service, to.Key, call.Method) : context, check);
    }

    private ImmutableArray<object>? FindAttributes((string Service, string Method) target)
    {
        var service = _classes[target.Service];
        return service.Contract.Find(target.Method) is { } method ? service.GetAttributes(method) : null;
    }
}
