using Mesh.Contracts;

namespace Mesh;

/// <summary>A message, an event or a subscription, as an <see cref="IMeshSendFilter"/> sees it.</summary>
/// <param name="kind">The operation.</param>
/// <param name="service">The receiving service, or the topic.</param>
/// <param name="key">The receiving key, or the topic key.</param>
public sealed class MeshSend(MeshSendKind kind, string service, string key)
{
    /// <summary>The operation.</summary>
    public MeshSendKind Kind => kind;

    /// <summary>The name of the service that receives a message. For an event or a subscription, this is the name of the topic.</summary>
    public string Service => service;

    /// <summary>The key that receives a message. For an event or a subscription, this is the topic key.</summary>
    public string Key => key;

    /// <summary>The name of the method that a message calls; null for an event or a subscription.</summary>
    public string? Method { get; init; }

    /// <summary>The service or workflow that sends, publishes or subscribes; empty outside a key's commit.</summary>
    public string SenderService { get; init; } = "";

    /// <summary>The key that sends, publishes or subscribes; empty outside a key's commit.</summary>
    public string SenderKey { get; init; } = "";

    /// <inheritdoc cref="MeshCall.IsOperator"/>
    public bool IsOperator { get; init; } = OperatorContext.IsIn(AmbientContext.Current);
}
