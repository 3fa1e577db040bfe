using System.Text;
using System.Text.Json;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>
/// A fake <see cref="IMessages"/> for unit tests that create a service with <c>new</c>. It records messages, and validates them as a node
/// does.
/// </summary>
public sealed class FakeMessages : IMessages
{
    /// <summary>As much as a node takes by default: <c>mesh.requests.max-payload</c>.</summary>
    internal const int MaxBytes = 1024 * 1024;

    private readonly RequestMessages _messages;
    private readonly MessageRecorder _recorder;

    /// <summary>Creates a fake with no messages.</summary>
    public FakeMessages()
        : this(ContractJson.Options)
    {
    }

    /// <summary>Creates a fake for contracts that need custom JSON options.</summary>
    /// <param name="configureJson">The delegate that your application passes to <see cref="MeshBuilder.ConfigureJson"/>.</param>
    public FakeMessages(Action<JsonSerializerOptions> configureJson)
        : this(ContractJson.With(configureJson))
    {
    }

    internal FakeMessages(JsonSerializerOptions json)
    {
        var settings = new OutboxSettings(MaxBytes, static _ => null, json, GetSendFilters: static () => [], ThrottledLog.None)
        {
            EventTypes = new(contracts: []),
        };
        _messages = new(new RequestAccess(isReadOnly: false), settings);
        _recorder = new(settings, _messages);
    }

    /// <summary>The sent messages, in the order of sending. The list includes delayed messages and their cancellations.</summary>
    public IReadOnlyList<SentMessage> Sent => [.. _messages.TakeAll().Select(Describe)];

    /// <inheritdoc/>
    public IMailbox<T> To<T>(string key)
        where T : class => _recorder.To<T>(key);

    /// <inheritdoc/>
    IMailbox<T> IMessages.To<T>(MeshRef<T> reference) => ((IMessages)_recorder).To(reference);

    /// <inheritdoc/>
    string IMessages.Enqueue<T>(Func<T, ValueTask> call) => _recorder.Enqueue(call);

    /// <inheritdoc/>
    string IMessages.EnqueueAfter<T>(TimeSpan delay, Func<T, ValueTask> call) => _recorder.EnqueueAfter(delay, call);

    /// <inheritdoc/>
    string IMessages.EnqueueAt<T>(DateTimeOffset dueTime, Func<T, ValueTask> call) => _recorder.EnqueueAt(dueTime, call);

    /// <inheritdoc/>
    IMeshJobHandle<T> IMessages.Job<T>(string id) => _recorder.Job<T>(id);

    /// <inheritdoc/>
    void IMessages.CancelJob<T>(string jobId) => _recorder.CancelJob<T>(jobId);

    /// <summary>Returns the sent messages, one on each line, for example <c>account/ben deposit {"cents":100}</c>.</summary>
    public override string ToString() => string.Join('\n', Sent);

    internal static SentMessage Describe(OutgoingMessage sent)
    {
        var call = EnvelopeCodec.Read(new(sent.Method, sent.Body) { Kind = sent.Kind }, sent.Envelope)!.Value;
        return new(sent.To.Service, sent.To.Key, call.SentMethod, Encoding.UTF8.GetString(DefaultArguments.Remove(sent.Body)))
        {
            Delay = sent.Delay,
            DueTime = sent.Delay is null ? call.Delay?.Until ?? sent.Due : null,
            Name = sent.Label,
            IsCancellation = sent.Kind == WorkKind.Cancellation,
        };
    }
}

/// <summary>A message that a service has sent through a <see cref="FakeMessages"/>.</summary>
/// <param name="Service">The name of the receiving service.</param>
/// <param name="Key">The receiving key.</param>
/// <param name="Method">The name of the called method, as callers send it, for example <c>deposit</c>.</param>
/// <param name="Arguments">The arguments, as a JSON object.</param>
public sealed record SentMessage(string Service, string Key, string Method, string Arguments)
{
    /// <summary>Gets the delay that was passed to <c>SendAfter</c> or <c>EnqueueAfter</c>; otherwise null.</summary>
    public TimeSpan? Delay { get; init; }

    /// <summary>Gets the time that was passed to <c>SendAt</c> or <c>EnqueueAt</c>; otherwise null.</summary>
    public DateTimeOffset? DueTime { get; init; }

    /// <summary>Gets the name of a delayed message, or the name that is canceled; otherwise null.</summary>
    public string? Name { get; init; }

    /// <summary>Gets whether the service has called <c>CancelMessage</c> or <c>CancelJob</c>. The method is then <c>$undefer</c>.</summary>
    public bool IsCancellation { get; init; }

    /// <summary>Returns the receiver, the method and the arguments, for example <c>account/ben deposit {"cents":100}</c>.</summary>
    /// <remarks>A delayed message also has its time and its name, for example <c>order/7 expire {} after 00:15:00 as expire</c>.</remarks>
    public override string ToString()
    {
        var name = Name is null ? "" : $" {(IsCancellation ? "" : "as ")}{Name}";
        var time = (Delay is null ? "" : $" after {Delay:c}") + (DueTime is null ? "" : $" at {DueTime:u}");
        return IsCancellation ? $"{Service}/{Key} cancel{name}" : $"{Service}/{Key} {Method} {Arguments}{time}{name}";
    }
}
