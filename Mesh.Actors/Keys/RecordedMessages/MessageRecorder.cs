using Mesh.Contracts;
using Mesh.Storage;
using Mesh.TypedServices;
using Mesh.Workflows;

namespace Mesh.Keys;

/// <summary>Takes recorded messages: a key's commit, a transaction of the application, or the inbox.</summary>
internal interface IMessageDestination
{
    /// <param name="to">The receiver. An event is a message to its topic key.</param>
    /// <param name="call">The call to store.</param>
    /// <param name="source">The call as the application has made it; null for an event or a cancellation.</param>
    void Add(DurableKey to, StoredCall call, RecordedCall? source);

    /// <param name="to">The topic key.</param>
    /// <param name="call">The call to store.</param>
    /// <param name="type">The runtime type of the event.</param>
    void AddEvent(DurableKey to, StoredCall call, Type type) => Add(to, call, source: null);
}

/// <summary>
/// Turns <c>Send</c> and <c>Publish</c> into stored calls. Every destination gets the same checks of the receiver, the size and the event
/// type, the send filters, and the request context.
/// </summary>
/// <param name="Settings">The checks.</param>
/// <param name="Destination">Takes the calls.</param>
internal sealed record MessageRecorder(OutboxSettings Settings, IMessageDestination Destination) : IOutgoingMessages
{
    /// <summary>The key in whose commit the messages are stored; null for code outside a key.</summary>
    public DurableKey? Sender { get; init; }

    /// <summary>The values to add to the context of the code that sends; null for none.</summary>
    public RequestContext? Context { get; init; }

    /// <summary>Chooses the key of each job.</summary>
    public ChooseJobKey ChooseJobKey { get; init; } = JobKeys.Unique;

    private DateTimeOffset Now => Settings.Clock.GetUtcNow();

    /// <inheritdoc/>
    public IMailbox<T> To<T>(string key)
        where T : class => GetMailbox<T>(service: null, key);

    /// <inheritdoc/>
    IMailbox<T> IMessages.To<T>(MeshRef<T> reference)
    {
        ArgumentNullException.ThrowIfNull(reference);
        return GetMailbox<T>(reference.Service, reference.Key);
    }

    /// <inheritdoc/>
    public string Enqueue<T>(Func<T, ValueTask> call)
        where T : class
    {
        var (to, job) = RecordJob(call);
        Send(to, job, job.ToCall() with { Kind = WorkKind.Job });
        return to.Key;
    }

    /// <inheritdoc/>
    public string EnqueueAfter<T>(TimeSpan delay, Func<T, ValueTask> call)
        where T : class
    {
        var (to, job) = RecordJob(call);
        Send(to, job, job.ToCall() with { Kind = WorkKind.Job, Delay = Delay.After(job, delay, Now) });
        return to.Key;
    }

    /// <inheritdoc/>
    public string EnqueueAt<T>(DateTimeOffset dueTime, Func<T, ValueTask> call)
        where T : class
    {
        var (to, job) = RecordJob(call);
        Send(to, job, job.ToCall() with { Kind = WorkKind.Job, Delay = Delay.At(job, dueTime, Now) });
        return to.Key;
    }

    /// <inheritdoc/>
    public IMeshJobHandle<T> Job<T>(string id)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(id);
        var service = GetContract<T>().Name;
        if (WorkflowArguments.IsWorkflow(typeof(T)))
        {
            throw new ArgumentException(
                $"Cannot choose a job's ID for the workflow '{service}'. Send StartAsync with To: the key makes an instance unique.", nameof(T));
        }

        var context = RequestContext.Merge(AmbientContext.Current, Context);
        var prefix = FindJobKeyPrefix(service, id, method: null, context);
        return new JobHandle<T>(this, ValidatePrefix(new(service, JobKeys.FromChosenId(id, prefix, Settings.GetSendFilters(), context))));
    }

    /// <inheritdoc/>
    public void CancelJob<T>(string jobId)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(jobId);
        if (!JobKeys.IsGenerated(jobId))
        {
            throw new ArgumentException(
                "Cannot cancel a job, because its ID is invalid. Pass the result of Enqueue, EnqueueAfter or EnqueueAt. If you have chosen "
                + "the ID, use Job<T>(id).Cancel(). To cancel a message to a key of your choice, use CancelMessage.",
                nameof(jobId));
        }

        var to = GetMailbox<T>(service: null, jobId).Receiver;
        if (JobKeys.BindToService(jobId, to.Service) != jobId)
        {
            throw new ArgumentException(
                $"Cannot cancel a job, because its ID does not belong to the service '{to.Service}'. Use the contract with which the job "
                + "was enqueued.",
                nameof(jobId));
        }

        Cancel(to, StoredCall.CreateCancellation(CancellationMethods.Job));
    }

    /// <inheritdoc/>
    public void Publish<T>(string key, T value)
        where T : notnull
    {
        if (PublishUnlessTransient(key, value) is { } transient)
        {
            throw new InvalidOperationException(
                $"Cannot store an event of '{transient.To.Topic}', because the topic is transient. Publish the event with "
                + "IMesh.PublishAsync.");
        }
    }

    /// <summary>Checks an event, and adds it to the destination. An event of a transient topic is returned instead.</summary>
    public (TopicKey To, byte[] Json)? PublishUnlessTransient<T>(string key, T value)
        where T : notnull
    {
        var (to, json) = EventCheck.Serialize(key, value, Settings.Json, Settings.MaxPayloadBytes, Settings.EventTypes);
        var context = RunFilters(MeshSendKind.Publish, to.Topic, to.Key);
        if (Settings.IsTransient(to.Topic))
        {
            return (to, json);
        }

        var body = new TopicMessage { Value = json }.ToJson();
        Destination.AddEvent(to.ToDurable(), new(TopicMessage.Publish, body) { Context = context }, value.GetType());
        return null;
    }

    /// <inheritdoc/>
    public IOutgoingMessages WithContext<T>(T value)
        where T : class => this with { Context = Settings.ContextTypes.Get<T>().AddTo(Context, value) };

    /// <summary>Runs the send filters in the context that the message gets, and returns that context.</summary>
    public RequestContext? RunFilters(MeshSendKind kind, string service, string key, string? method = null)
    {
        var context = RequestContext.Merge(AmbientContext.Current, Context);
        if (Settings.GetSendFilters() is { Length: > 0 } filters)
        {
            var check = new SendCheck(filters, Sender?.Service ?? "", Sender?.Key ?? "") { Json = Settings.Json };
            AmbientContext.Run(context, () => check.Run(kind, service, key, method));
        }

        return context;
    }

    /// <summary>Validates a contract and a key. Without a service's name, the receiver is the contract's default service.</summary>
    private Mailbox<T> GetMailbox<T>(string? service, string key)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(key);
        var contract = GetContract<T>();
        var to = new DurableKey(service ?? contract.Name, key);
        return (RequestKey.FaultOf(key) ?? to.Validate()) is { } error
            ? throw new ArgumentException($"Cannot send a message to this key: {error}", nameof(key))
            : new(this, to);
    }

    private ServiceContract GetContract<T>()
    {
        var (contract, errors) = ServiceContract.Of(typeof(T), Settings.Json);
        return contract ?? throw new ArgumentException(string.Join(Environment.NewLine, errors), nameof(T));
    }

    /// <summary>Records a job's call, and chooses its key.</summary>
    private (DurableKey To, RecordedCall Call) RecordJob<T>(Func<T, ValueTask> call)
        where T : class
    {
        var service = GetContract<T>().Name;
        var recorded = Record(call);
        var context = RequestContext.Merge(AmbientContext.Current, Context);
        var key = JobKeys.BindToService(ChooseJobKey(service, recorded, context), service);
        var prefix = FindJobKeyPrefix(service, key, recorded.Method, context);
        return (prefix is null ? new(service, key) : ValidatePrefix(new(service, prefix + key)), recorded);
    }

    private string? FindJobKeyPrefix(string service, string key, string? method, RequestContext? context)
    {
        string? prefix = null;
        if (Settings.GetSendFilters() is { Length: > 0 } filters)
        {
            var check = new SendCheck(filters, Sender?.Service ?? "", Sender?.Key ?? "") { Json = Settings.Json };
            AmbientContext.Run(context, () => { prefix = check.FindJobKeyPrefix(service, key, method); });
        }

        return prefix;
    }

    private static DurableKey ValidatePrefix(DurableKey job) => (RequestKey.FaultOf(job.Key) ?? job.Validate()) is { } error
        ? throw new InvalidOperationException($"Cannot enqueue a job, because GetJobKeyPrefix of a filter makes its key invalid: {error}")
        : job;

    internal RecordedCall Record<T>(Func<T, ValueTask> call)
        where T : class => RecordedCall.Record(call, Settings.MaxPayloadBytes, Settings.Json);

    /// <param name="to">The receiver.</param>
    /// <param name="recorded">The call as the application has made it.</param>
    /// <param name="call">That call with its kind, name and delay.</param>
    internal void Send(DurableKey to, RecordedCall recorded, StoredCall call)
    {
        call = Check(to, call);
        recorded.ThrowIfReceiverRefuses();
        if (to == Sender && (call.Delay is not null || call.Kind == WorkKind.Job))
        {
            call = call with { Links = (call.Links ?? new()) with { IsOwn = true } };
        }

        Destination.Add(to, call, recorded);
    }

    internal void Cancel(DurableKey to, StoredCall cancellation) => Destination.Add(to, Check(to, cancellation), source: null);

    /// <summary>Checks the receiver, runs the send filters, and returns the call with its context.</summary>
    private StoredCall Check(DurableKey to, StoredCall call)
    {
        if (Settings.ValidateReceiver(to.Service) is { } error)
        {
            throw new InvalidOperationException(error);
        }

        call = call with { Context = RunFilters(MeshSendKind.Message, to.Service, to.Key, call.SentMethod) };
        return NamedMessageRule.Refuses(Settings, call) && to != Sender
            ? throw new InvalidOperationException($"Cannot use the name of a delayed message to '{to.Service}', because {NamedMessageRule.Reason}")
            : call;
    }

    private sealed class Mailbox<T>(MessageRecorder recorder, DurableKey to) : IMailbox<T>
        where T : class
    {
        public DurableKey Receiver => to;

        public void Send(Func<T, ValueTask> call) => Send(call, name: null, static _ => null);

        public void SendAfter(TimeSpan delay, Func<T, ValueTask> call, string? name) =>
            Send(call, name, recorded => Delay.After(recorded, delay, recorder.Now));

        public void SendAt(DateTimeOffset dueTime, Func<T, ValueTask> call, string? name) =>
            Send(call, name, recorded => Delay.At(recorded, dueTime, recorder.Now));

        public void CancelMessage(string name) => recorder.Cancel(
            to, Successors.Link(to, StoredCall.CreateCancellation(CancellationMethods.Message) with { Label = Delay.ValidateName(name) }));

        private void Send(Func<T, ValueTask> call, string? name, Func<RecordedCall, Delay?> createDelay)
        {
            var label = name is null ? null : Delay.ValidateName(name);
            var recorded = recorder.Record(call);
            var message = recorded.ToCall() with { Label = label, Delay = createDelay(recorded) };
            recorder.Send(to, recorded, label is null ? message : Successors.Link(to, message));
        }
    }
}
