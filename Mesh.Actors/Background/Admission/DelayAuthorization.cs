using System.Collections.Concurrent;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Applies <c>[Authorize]</c> to a sender outside a key who sets, replaces or cancels a delayed message. Thread-safe.</summary>
/// <remarks>Only the receiver knows which call a name stands for. A sender may remove only a call that it may send.</remarks>
internal sealed class DelayAuthorization(CallPipeline pipeline, MeshAuthorizationOptions options)
{
    private readonly ConcurrentDictionary<string, bool> _isProtected = new();

    /// <summary>Returns whether <c>[Authorize]</c> can apply to a sender.</summary>
    /// <param name="service">The receiver's class; null if this node lacks the class, and cannot know its attributes.</param>
    /// <param name="context">The sender's context.</param>
    public bool Checks(ServiceClass? service, RequestContext? context) => options.ChecksSend(context)
        && (service is null || _isProtected.GetOrAdd(service.Contract.Name, static (_, known) => known.HasProtectedMethods(), service));

    /// <summary>Returns null if the sender of a message may send a call.</summary>
    /// <param name="service">The receiver's class.</param>
    /// <param name="key">The receiver.</param>
    /// <param name="sender">The message, which has its sender's context.</param>
    /// <param name="call">The call that the message sets or removes.</param>
    /// <param name="timeout">Limits the application's authorization handlers.</param>
    /// <param name="clock">The clock of that limit.</param>
    public async ValueTask<DeliveryFailure?> CheckAsync(
        ServiceClass? service, DurableKey key, StoredCall sender, StoredCall call, TimeSpan timeout, TimeProvider clock)
    {
        if (service is null || sender.Checks is null || !Checks(service, sender.Context))
        {
            return null;
        }

        if (service.Contract.Find(call.Method) is not { } method)
        {
            return new($"Mesh cannot authorize the sender, because this node has no method '{call.Method}'.", NeedsOtherVersion: true);
        }

        var attributes = service.GetAttributes(method);
        if (!AttributePolicy.IsRequired(attributes))
        {
            return null;
        }

        if (ArgumentReader.Read(method, call.Arguments, out var error, out _, out var lost) is not { } arguments || lost is not null)
        {
            error ??= $"this version of {method.Name} has no parameter for the argument '{lost}'.";
            return new($"Mesh cannot authorize the sender, because {error}", NeedsOtherVersion: true);
        }

        try
        {
            var check = new SendCall(pipeline.Authorization, key.Service, key.Key, (method, arguments), attributes, sender.Context);
            await check.AuthorizeAsync().AsTask().WaitAsync(timeout, clock).ConfigureAwait(false);
            return null;
        }
        catch (MeshException refusal) when (refusal.IsRefusal)
        {
            return new($"its sender may not set or remove a delayed call of {method.Name}: {refusal.ReadMessage()}") { IsForbidden = true };
        }
        catch (Exception exception) // handlers may throw anything
        {
            return new($"the authorization of its sender threw {exception.GetType().Name}: {exception.ReadMessage()}", Exception: exception);
        }
    }
}
