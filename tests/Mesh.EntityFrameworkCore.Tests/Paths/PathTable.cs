using Mesh.Workflows;
using static Mesh.EntityFrameworkCore.Tests.Paths.Cell;

namespace Mesh.EntityFrameworkCore.Tests.Paths;

/// <summary>Every path to the application's code, and what each check does on that path.</summary>
internal static class PathTable
{
    private static readonly Cell SentByAKey = Trusted("Only code of a key or a workflow can do this, and its own caller was checked.");
    private static readonly Cell EventHasNoCaller = Trusted("A publisher does not choose the receivers. Send filters restrict publishers.");
    private static readonly Cell HookHasNoCaller = DoesNotApply("A hook belongs to the key, and has no caller.");
    private static readonly Cell ListenerIsOwnCode = DoesNotApply("The application's own code listens, and decides who sees the events.");
    private static readonly Cell ForTypedServices = DoesNotApply("Only typed services have attributes, filters and a request context.");
    private static readonly Cell HasNoValue = DoesNotApply("The path carries no value of the application.");
    private static readonly Cell OnlyReads = DoesNotApply("The path changes nothing, so it can be repeated.");
    private static readonly Cell HasNoEnd = DoesNotApply("A listener stays until it disconnects.");
    private static readonly Cell BelongsToATransaction = DoesNotApply("The send is stored exactly as often as its transaction commits.");
    private static readonly Cell RunsNoMethod = DoesNotApply("The path runs no method of its receiver.");
    private static readonly Cell RunsOnlyTheWorkflow = DoesNotApply("The path waits for no step. A step has its own timeout.");

    public static PathRow[] InMemory { get; } =
    [
        new("call of a stateful service", trial => trial.Call<IStateful>().Write(trial.Text).AsTask(), "IMesh.Get", "RequestKind.Call")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Request),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerId,
            Timeout = FreesItsPlace,
        },
        new("read-only call", trial => trial.Call<IStateful>().Read(trial.Text).AsTask(), "RequestKind.ReadOnlyCall")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Request),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OnlyReads,
            Timeout = TimesOut,
        },
        new("call of a stateless service", trial => trial.Call<IStateless>().Write(trial.Text).AsTask())
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Request),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerId,
            Timeout = TimesOut,
        },
        new("stream", trial => trial.Call<IStateful>().Stream(trial.Text).ToListAsync().AsTask())
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Stream),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OnlyReads,
            Timeout = TimesOut,
        },
        new("query", trial => trial.Mesh.Query<IStateful, Visits>().WithKeyPrefix(trial.Key).CountAsync().AsTask(), "IMesh.Query")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Query),
            Context = Carried,
            Size = HasNoValue,
            Deduplication = OnlyReads,
            Timeout = TimesOut,
        },
        new(
            "call in a message to a stateful service",
            trial => trial.InMessageAsync<ISender>(sender => sender.Mesh.Get<IStateful>(trial.Key).Write(trial.Text)))
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Request),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerSender,
            Timeout = TimesOut,
        },
        new(
            "call in a message to a stateless service",
            trial => trial.InMessageAsync<IStateless>(sender => sender.Mesh.Get<IStateful>(trial.Key).Write(trial.Text)))
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Request),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerSender,
            Timeout = TimesOut,
        },
        new("byte-level call", PathSteps.SendBytesAsync, "MeshClient.SendAsync", "IServiceHandler.HandleAsync")
        {
            Authorization = ForTypedServices,
            Filters = ForTypedServices,
            Context = ForTypedServices,
            Size = LimitedTo(1024),
            Deduplication = OncePerId,
            Timeout = TimesOut,
        },
        new(
            "HTTP call",
            trial => trial.App.SendHttpAsync(trial, "POST", $"services/stateful/{trial.Key}/write", $$"""{"text":"{{trial.Text}}"}"""),
            "POST /v1/services/{service}/{key}/{method}")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Request),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerId,
            Timeout = TimesOut,
        },
        new(
            "HTTP read",
            trial => trial.App.SendHttpAsync(trial, "GET", $"services/stateful/{trial.Key}/read?text={trial.Text}"),
            "GET /v1/services/{service}/{key}/{method}")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Request),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OnlyReads,
            Timeout = TimesOut,
        },
        new(
            "HTTP query",
            trial => trial.App.SendHttpAsync(trial, "POST", "queries/stateful", $$"""{"keyPrefix":"{{trial.Key}}"}"""),
            "POST /v1/queries/{service}")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Query),
            Context = Carried,
            Size = HasNoValue,
            Deduplication = OnlyReads,
            Timeout = TimesOut,
        },
        new("HTTP listener", PathSteps.ListenOverHttpAsync, "GET /v1/events/{topic}/{key}")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Listen),
            Context = Carried,
            Size = HasNoValue,
            Deduplication = OnlyReads,
            Timeout = HasNoEnd,
        },
        new(
            "listener in the cluster",
            trial => trial.Mesh.Listen<Announced>(trial.Key).FirstAsync().AsTask(),
            "IMesh.Listen", "IMesh.ListenAfter")
        {
            Authorization = ListenerIsOwnCode,
            Filters = ListenerIsOwnCode,
            Context = DoesNotApply("The listener keeps its own context, and gets none from an event."),
            Size = HasNoValue,
            Deduplication = OnlyReads,
            Timeout = HasNoEnd,
        },
        new(
            "message in a key's commit",
            trial => trial.InCommitAsync<ISender>(sender => trial.WriteMessage(sender.Messages)),
            "IMessages.To", "IMailbox.Send", "RequestKind.Message")
        {
            Authorization = SentByAKey,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerSender,
            Timeout = FreesItsPlace,
        },
        new("SendAsync to a stateful service", trial => trial.SendAsync(trial.WriteMessage), "IMesh.SendAsync")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerId,
            Timeout = TimesOut,
        },
        new(
            "SendAsync to a stateless service",
            trial => trial.SendAsync(messages => messages.To<IStateless>(trial.Key).Send(receiver => receiver.Write(trial.Text))))
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerId,
            Timeout = FreesItsPlace,
        },
        new(
            "SendAsync in a message to a stateless service",
            trial => trial.InMessageAsync<IStateless>(sender => sender.Mesh.SendAsync(trial.WriteMessage, new() { MessageId = trial.Id })))
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerSenderWithId,
            Timeout = TimesOut,
        },
        new("job in a key's commit", trial => trial.InCommitAsync<ISender>(key => trial.Enqueue(key.Messages)), "IMessages.Enqueue")
        {
            Authorization = SentByAKey,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerSender,
            Timeout = TimesOut,
        },
        new("job from SendAsync", trial => trial.SendAsync(trial.Enqueue))
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerId,
            Timeout = TimesOut,
        },
        new(
            "job from a message to a stateless service",
            trial => trial.InMessageAsync<IStateless>(sender => sender.Mesh.SendAsync(trial.Enqueue, new() { MessageId = trial.Id })))
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerSenderWithId,
            Timeout = TimesOut,
        },
        new(
            "job from a step, with the ID of the step",
            trial => trial.InStepAsync((mesh, step) => mesh.SendAsync(trial.Enqueue, new() { MessageId = step.Id })))
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerSender,
            Timeout = TimesOut,
        },
        new(
            "delayed message in a key's commit",
            trial => trial.InCommitAsync<ISender>(sender => sender.Messages.To<IStateful>(trial.Key)
                .SendAt(DateTimeOffset.UnixEpoch, receiver => receiver.Write(trial.Text), "name")),
            "IMailbox.SendAt", "IMailbox.SendAfter")
        {
            Authorization = SentByAKey,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerSender,
            Timeout = TimesOut,
        },
        new(
            "job with a chosen ID",
            trial => trial.SendAsync(messages => messages.Job<IStateless>(trial.Key).Enqueue(jobs => jobs.Write(trial.Text))),
            "IMessages.Job", "IMeshJobHandle.Enqueue", "IMeshJobHandle.EnqueueAfter", "IMeshJobHandle.EnqueueAt")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerId,
            Timeout = TimesOut,
        },
        new("delayed job from SendAsync", trial => trial.SendAsync(trial.EnqueueDelayed), "IMessages.EnqueueAfter", "IMessages.EnqueueAt")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerId,
            Timeout = TimesOut,
        },
        new(
            "delayed message from SendAsync in a message to a stateless service",
            trial => trial.InMessageAsync<IStateless>(sender => sender.Mesh.SendAsync(trial.WriteDelayedMessage, new() { MessageId = trial.Id })))
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerSenderWithId,
            Timeout = TimesOut,
        },
        new(
            "cancellation of a delayed message",
            trial => trial.CancelInCommitAsync(messages => messages.To<IStateful>(trial.Key).CancelMessage("name")),
            "IMailbox.CancelMessage")
        {
            Authorization = SentByAKey,
            Filters = FilteredAs(MeshSendKind.Message),
            Context = RunsNoMethod,
            Size = HasNoValue,
            Deduplication = BelongsToATransaction,
            Timeout = RunsNoMethod,
        },
        new("cancellation of a job", PathSteps.CancelJobAsync, "IMessages.CancelJob", "IMeshJobHandle.Cancel")
        {
            Authorization = SentByAKey,
            Filters = FilteredAs(MeshSendKind.Message),
            Context = RunsNoMethod,
            Size = HasNoValue,
            Deduplication = BelongsToATransaction,
            Timeout = RunsNoMethod,
        },
        new(
            "failure handler",
            trial => trial.SendAsync(messages => messages.To<IFailing>(trial.Key).Send(failing => failing.Fail())),
            "IFailedMessageHandler")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = DoesNotApply("The handler gets the arguments of its message."),
            Deduplication = OncePerId,
            Timeout = TimesOut,
        },
        new("run of a schedule", PathSteps.TriggerScheduleAsync)
        {
            Authorization = Trusted("The application's own code adds a schedule."),
            Filters = FilteredAs(MeshCallKind.Message),
            Context = Carried,
            Size = DoesNotApply("The arguments are fixed and checked at startup."),
            Deduplication = DoesNotApply("Each trigger starts another run. One commit starts an occurrence and stores the next."),
            Timeout = TimesOut,
        },
        new(
            "event in a key's commit",
            trial => trial.InCommitAsync<ISender>(sender => sender.Events.Publish(new Announced(trial.Text))),
            "IEvents.Publish", "RequestKind.Event")
        {
            Authorization = EventHasNoCaller,
            Filters = FilteredAs(MeshSendKind.Publish, MeshCallKind.Event),
            Context = Carried,
            Size = LimitedTo(64),
            Deduplication = OncePerSender,
            Timeout = FreesItsPlace,
        },
        new(
            "event from SendAsync",
            trial => trial.SendAsync(messages => messages.Publish(trial.Key, new Announced(trial.Text))),
            "IOutgoingMessages.Publish")
        {
            Authorization = EventHasNoCaller,
            Filters = FilteredAs(MeshSendKind.Publish, MeshCallKind.Event),
            Context = Carried,
            Size = LimitedTo(64),
            Deduplication = OncePerId,
            Timeout = TimesOut,
        },
        new(
            "event from SendAsync in a message to a stateless service",
            trial => trial.InMessageAsync<IStateless>(
                sender => sender.Mesh.SendAsync(messages => messages.Publish(trial.Key, new Announced(trial.Text)), new() { MessageId = trial.Id })))
        {
            Authorization = EventHasNoCaller,
            Filters = FilteredAs(MeshSendKind.Publish, MeshCallKind.Event),
            Context = Carried,
            Size = LimitedTo(64),
            Deduplication = OncePerSenderWithId,
            Timeout = TimesOut,
        },
        new("transient event", PathSteps.PublishTransientAsync, "IMesh.PublishAsync")
        {
            Authorization = EventHasNoCaller,
            Filters = FilteredAs(MeshSendKind.Publish),
            Context = DoesNotApply("Only listeners get the event, and they keep their own context."),
            Size = LimitedTo(64),
            Deduplication = DoesNotApply("Mesh neither stores nor retries a transient event."),
            Timeout = DoesNotApply("No method runs for a transient event."),
        },
        new(
            "subscription",
            trial => trial.InCommitAsync<IStateful>(key =>
            {
                key.Events.Subscribe<Requested>(trial.Key);
                key.Events.Publish(new Requested(trial.Text));
            }),
            "IEvents.Subscribe")
        {
            Authorization = SentByAKey,
            Filters = FilteredAs(MeshSendKind.Subscribe),
            Context = DoesNotApply("A subscription keeps no context. Each event brings its publisher's context."),
            Size = HasNoValue,
            Deduplication = OncePerSender,
            Timeout = DoesNotApply("No method runs for a subscription."),
        },
        new(
            "reminder",
            trial => trial.InCommitAsync<IStateful>(key => key.Reminders.Set("reminder", TimeSpan.Zero, own => own.Write(trial.Text))),
            "IReminders.Set", "IReminders.Every", "IReminders.Cron", "RequestKind.Reminder")
        {
            Authorization = SentByAKey,
            Filters = FilteredAs(MeshCallKind.Reminder),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerSender,
            Timeout = FreesItsPlace,
        },
        new("timer", PathSteps.SetTimerAsync, "ITimers.Once", "ITimers.Every", "RequestKind.Timer")
        {
            Authorization = SentByAKey,
            Filters = FilteredAs(MeshCallKind.Timer),
            Context = Carried,
            Size = LimitedTo(64),
            Deduplication = OncePerSender,
            Timeout = FreesItsPlace,
        },
        new(
            "hook",
            trial => trial.Call<IHooked>().Wake().AsTask(),
            "IKeyLifecycle.OnActivatedAsync", "IKeyLifecycle.OnDeactivatingAsync", "MeshCallKind.Hook", "RequestKind.Activation",
            "RequestKind.Deactivation")
        {
            Authorization = HookHasNoCaller,
            Filters = HookHasNoCaller,
            Context = HookHasNoCaller,
            Size = HasNoValue,
            Deduplication = DoesNotApply("A hook runs for each activation, and nothing sends it."),
            Timeout = FreesItsPlace,
        },
        new(
            "call that starts a workflow",
            trial => trial.Call<IJob>().StartAsync(trial.Text).AsTask(),
            "IWorkflow.StartAsync", "IWorkflowControl.StartAsync")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Request),
            Context = Carried,
            Size = LimitedTo(128),
            Deduplication = OncePerId,
            Timeout = RunsOnlyTheWorkflow,
        },
        new(
            "message that starts a workflow",
            trial => trial.SendAsync(messages => messages.To<IJob>(trial.Key).Send(job => job.StartAsync(trial.Text))))
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(128),
            Deduplication = OncePerId,
            Timeout = RunsOnlyTheWorkflow,
        },
        new(
            "message in a key's commit that starts a workflow",
            trial => trial.InCommitAsync<ISender>(sender => sender.Messages.To<IJob>(trial.Key).Send(job => job.StartAsync(trial.Text))))
        {
            Authorization = SentByAKey,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(128),
            Deduplication = OncePerSender,
            Timeout = RunsOnlyTheWorkflow,
        },
        new("call that signals a workflow", trial => trial.Call<IJob>().Add(JobWorkflow.ForSignals, new(trial.Text)).AsTask())
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Request),
            Context = Carried,
            Size = LimitedTo(128),
            Deduplication = OncePerId,
            Timeout = RunsOnlyTheWorkflow,
        },
        new(
            "message that signals a workflow",
            trial => trial.SendAsync(
                messages => messages.To<IJob>(trial.Key).Send(job => job.Add(JobWorkflow.ForSignals, new(trial.Text)))))
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(128),
            Deduplication = OncePerId,
            Timeout = RunsOnlyTheWorkflow,
        },
        new(
            "workflow's call",
            trial => trial.InWorkflowAsync(
                context => context.To<IStateful>(trial.Key).CallAsync("call", receiver => receiver.Write(trial.Text))),
            "IWorkflowContext.To", "IWorkflowTarget.CallAsync")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(512),
            Deduplication = OncePerSender,
            Timeout = TimesOut,
        },
        new(
            "workflow's message",
            trial => trial.SendInWorkflowAsync(
                context => context.To<IStateful>(trial.Key).Send("send", receiver => receiver.Write(trial.Text))),
            "IWorkflowTarget.Send")
        {
            Authorization = SentByAKey,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(512),
            Deduplication = OncePerSender,
            Timeout = TimesOut,
        },
        new(
            "workflow's message that starts a workflow",
            trial => trial.SendInWorkflowAsync(context => context.To<IJob>(trial.Key).Send("send", job => job.StartAsync(trial.Text))))
        {
            Authorization = SentByAKey,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(128),
            Deduplication = OncePerSender,
            Timeout = RunsOnlyTheWorkflow,
        },
        new(
            "workflow's event",
            trial => trial.SendInWorkflowAsync(context => context.Publish("event", new Announced(trial.Text))),
            "IWorkflowContext.Publish")
        {
            Authorization = EventHasNoCaller,
            Filters = FilteredAs(MeshSendKind.Publish, MeshCallKind.Event),
            Context = Carried,
            Size = LimitedTo(64),
            Deduplication = OncePerSender,
            Timeout = TimesOut,
        },
        new(
            "child workflow",
            trial => trial.InWorkflowAsync(context => context.To<IJob>(trial.Key).RunAsync("child", trial.Text)),
            "WorkflowTargetExtensions.RunAsync")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(128),
            Deduplication = OncePerSender,
            Timeout = RunsOnlyTheWorkflow,
        },
        new(
            "child workflow with a key from Mesh",
            trial => trial.InWorkflowAsync(context => context.NewChild<IJob>().RunAsync("child", trial.Text)),
            "IWorkflowContext.NewChild")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(128),
            Deduplication = OncePerSender,
            Timeout = RunsOnlyTheWorkflow,
        },
        new("wait for the end of an instance", PathSteps.WaitForEndAsync, "WorkflowTargetExtensions.WaitForEndAsync")
        {
            Authorization = SentByAKey,
            Filters = FilteredAs(MeshSendKind.Message),
            Context = RunsNoMethod,
            Size = HasNoValue,
            Deduplication = OncePerSender,
            Timeout = RunsNoMethod,
        },
        new("step under a limit", trial => trial.InWorkflowAsync(context => context.StepAsync(
            "step", step => trial.ArriveAsync(step.CancellationToken), new() { Limit = PathCluster.Limit, Partition = trial.Key })))
        {
            Authorization = Trusted("The start of the workflow was authorized."),
            Filters = DoesNotApply("All tenants share the key of a limit, which gives a workflow nothing but its own slot."),
            Context = Carried,
            Size = HasNoValue,
            Deduplication = OncePerSender,
            Timeout = DoesNotApply("The wait for a slot has no timeout. The step then has its own."),
        },
        new("step", trial => trial.InStepAsync((_, step) => trial.ArriveAsync(step.CancellationToken)), "IWorkflowContext.StepAsync")
        {
            Authorization = Trusted("The start of the workflow was authorized."),
            Filters = DoesNotApply("A step is not a call. It passes the filters of AddStepFilter instead."),
            Context = Carried,
            Size = DoesNotApply("A step has no arguments."),
            Deduplication = DoesNotApply("A step runs at least once. It passes step.Id to other systems."),
            Timeout = FreesItsPlace,
        },
        new(
            "call in a step, with the ID of the step",
            trial => trial.InStepAsync((mesh, step) => mesh.Get<IStateful>(trial.Key, new() { RequestId = step.Id }).Write(trial.Text)))
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshCallKind.Request),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerSender,
            Timeout = TimesOut,
        },
        new(
            "SendAsync in a step, with the ID of the step",
            trial => trial.InStepAsync((mesh, step) => mesh.SendAsync(trial.WriteMessage, new() { MessageId = step.Id })))
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerSender,
            Timeout = TimesOut,
        },
    ];

    public static PathRow[] InPostgres { get; } =
    [
        new(
            "message in the application's DbContext",
            trial => trial.SaveAsync(trial.App.Services, trial.WriteMessage),
            "MeshDbContextExtensions.Messages")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = BelongsToATransaction,
            Timeout = TimesOut,
        },
        new("message in the application's transaction", PathSteps.WriteToOutboxAsync, "IMeshOutbox.WriteAsync")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = BelongsToATransaction,
            Timeout = FreesItsPlace,
        },
        new("message in a key's DbContext", trial => trial.InCommitAsync<ITables>(sender => trial.WriteMessage(sender.Messages)))
        {
            Authorization = SentByAKey,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = OncePerSender,
            Timeout = TimesOut,
        },
        new(
            "message from a process without a node",
            trial => trial.SaveWithoutNodeAsync(trial.WriteMessage),
            "MeshOutboxHosting.AddMeshOutbox")
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = BelongsToATransaction,
            Timeout = TimesOut,
        },
        new("job from a process without a node", trial => trial.SaveWithoutNodeAsync(trial.Enqueue))
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = BelongsToATransaction,
            Timeout = TimesOut,
        },
        new("delayed message from a process without a node", trial => trial.SaveWithoutNodeAsync(messages => messages
            .To<IStateful>(trial.Key).SendAt(DateTimeOffset.UnixEpoch, receiver => receiver.Write(trial.Text), "name")))
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(1024),
            Deduplication = BelongsToATransaction,
            Timeout = TimesOut,
        },
        new(
            "event from a process without a node",
            trial => trial.SaveWithoutNodeAsync(messages => messages.Publish(trial.Key, new Announced(trial.Text))))
        {
            Authorization = EventHasNoCaller,
            Filters = FilteredAs(MeshSendKind.Publish, MeshCallKind.Event),
            Context = Carried,
            Size = LimitedTo(64),
            Deduplication = BelongsToATransaction,
            Timeout = TimesOut,
        },
        new(
            "workflow start from a process without a node",
            trial => trial.SaveWithoutNodeAsync(messages => messages.To<IJob>(trial.Key).Send(job => job.StartAsync(trial.Text))))
        {
            Authorization = Authorized,
            Filters = FilteredAs(MeshSendKind.Message, MeshCallKind.Message),
            Context = Carried,
            Size = LimitedTo(128),
            Deduplication = BelongsToATransaction,
            Timeout = RunsOnlyTheWorkflow,
        },
    ];
}
