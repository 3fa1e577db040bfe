using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>The events and subscriptions of one request: messages to the keys of topics. Thread-safe.</summary>
/// <param name="messages">The request's messages, to which the events are added in order.</param>
/// <param name="subscriptions">The subscriptions of the request's key.</param>
/// <param name="contract">The contract of the request's service.</param>
/// <param name="key">The request's key.</param>
internal sealed class RequestEvents(MessageRecorder messages, RequestSubscriptions subscriptions, ServiceContract contract, string key)
    : IEvents
{
    /// <summary>The request, which keeps transient events until its commit.</summary>
    public required UnitOfWork Work { get; init; }

    /// <summary>Sends transient events.</summary>
    public required TransientPublisher Transient { get; init; }

    /// <inheritdoc/>
    public void Publish<T>(T value)
        where T : notnull => Publish(key, value);

    /// <inheritdoc/>
    public void Publish<T>(string key, T value)
        where T : notnull
    {
        if (messages.PublishUnlessTransient(key, value) is var (to, json))
        {
            TransientEventPart.Add(Work, Transient, to, json);
        }
    }

    /// <inheritdoc/>
    public void Subscribe<T>(string key)
        where T : notnull
    {
        var to = TopicKey.Checked(Topic.Taken<T>(contract.Json).Name, key);
        if (Transient.Topics.IsDeclared(to.Topic))
        {
            throw new ArgumentException(
                $"Cannot subscribe to '{to.Topic}', because the topic is transient, and its events reach only listeners. Use IMesh.Listen, "
                + "or remove AddTransientTopic.",
                nameof(T));
        }

        if (!IsByContract<T>(contract, to, OwnKey))
        {
            messages.RunFilters(MeshSendKind.Subscribe, to.Topic, to.Key);
            subscriptions.Subscribe(to);
        }
    }

    /// <inheritdoc/>
    public void Unsubscribe<T>(string key)
        where T : notnull
    {
        var to = TopicKey.Checked(Topic.Taken<T>(contract.Json).Name, key);
        ThrowIfByContract<T>(contract, to, OwnKey);
        subscriptions.Unsubscribe(to);
    }

    /// <summary>Whether a key of a service gets the events of a topic's key without a subscription.</summary>
    /// <exception cref="ArgumentException">The service has no method for the topic's events.</exception>
    public static bool IsByContract<T>(ServiceContract contract, in TopicKey to, string subscriber) =>
        contract.FindOn(to.Topic)?.On is { } on
            ? on.DeliversByContract(to.Key, subscriber)
            : throw new ArgumentException(
                $"{TypeNames.Of(contract.Type)} has no method for the events of '{to.Topic}'. Add a method with "
                + $"[On<{TypeNames.Of(typeof(T))}>(ByRequest = true)] to the contract.",
                nameof(T));

    /// <inheritdoc cref="IsByContract"/>
    public static void ThrowIfByContract<T>(ServiceContract contract, in TopicKey to, string subscriber)
    {
        if (IsByContract<T>(contract, to, subscriber))
        {
            throw new ArgumentException(
                $"{contract.Name}/{subscriber} cannot unsubscribe from {to}, because its contract subscribes it automatically. To control "
                + $"subscriptions in code, use [On<{TypeNames.Of(typeof(T))}>(ByRequest = true)].",
                nameof(T));
        }
    }

    private string OwnKey => key;
}
