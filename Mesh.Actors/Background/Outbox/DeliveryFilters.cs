using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>Runs this node's send filters for a message or an event from outside a key, unless another node has run them.</summary>
internal static class DeliveryFilters
{
    /// <summary>Returns null if the message may run.</summary>
    /// <param name="settings">The node's filters.</param>
    /// <param name="receiver">The key that has the message.</param>
    /// <param name="contract">The contract of that key's service; null for a topic key.</param>
    /// <param name="call">The message.</param>
    public static DeliveryFailure? Run(OutboxSettings settings, DurableKey receiver, ServiceContract? contract, StoredCall call)
    {
        if (NamedMessageRule.Refuses(settings, call) && call.Checks is { HasFilters: false })
        {
            return new($"it uses the name of a delayed message, but {NamedMessageRule.Reason.TrimEnd('.')}") { IsForbidden = true };
        }

        if (call.Checks?.FindMissing(settings.GetSendFilters()) is not { Length: > 0 } filters)
        {
            return null;
        }

        var (kind, service, key, method) = DescribeSend(receiver, contract, call);
        var check = new SendCheck(filters, SenderService: "", SenderKey: "") { Json = settings.Json };
        try
        {
            AmbientContext.Run(call.Context, () => check.Run(kind, service, key, method));
            return null;
        }
        catch (MeshException refusal) when (refusal.IsRefusal)
        {
            // Each refusal would have been final at the send, and no retry changes the message's context.
            return new($"a send filter of this node has refused it ({refusal.Code}): {refusal.ReadMessage()}") { IsForbidden = true };
        }
        catch (Exception exception) // filters may throw anything
        {
            return new($"a send filter of this node threw {exception.GetType().Name}: {exception.ReadMessage()}", Exception: exception);
        }
    }

    /// <summary>Returns what the filters would have seen at the send.</summary>
    private static (MeshSendKind Kind, string Service, string Key, string? Method) DescribeSend(
        DurableKey receiver, ServiceContract? contract, StoredCall call)
    {
        if (receiver.Service == TopicKey.Service && TopicKey.Parse(receiver.Key) is { } topicKey)
        {
            return (MeshSendKind.Publish, topicKey.Topic, topicKey.Key, null);
        }

        if (EventMethod.TopicOf(call.Method) is { } topic)
        {
            return (MeshSendKind.Publish, topic, TopicMessage.Read(call.Arguments)?.Key ?? "", null);
        }

        // The sender may use a former name of the method, which this node's filters do not know.
        return (MeshSendKind.Message, receiver.Service, receiver.Key, contract?.Find(call.SentMethod)?.Name ?? call.SentMethod);
    }
}
