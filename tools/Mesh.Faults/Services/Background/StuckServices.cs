using Mesh.Workflows;

namespace Mesh.Faults.Services;

/// <summary>Sends work to the services that can hang. The key of each piece of work is its number.</summary>
[MeshService(StuckServices.Sender)]
internal interface IStuckSender
{
    ValueTask Send(string service, int first, int count);
}

/// <summary>A stateless receiver of messages.</summary>
[MeshService(StuckServices.Webhook)]
internal interface IStuckWebhook
{
    ValueTask Run(int number);
}

/// <summary>A stored key that gets its work in a message.</summary>
[MeshService(StuckServices.Message)]
internal interface IStuckMessage
{
    ValueTask Run(int number);
}

/// <summary>A stored key that gets its work in a reminder.</summary>
[MeshService(StuckServices.Reminder)]
internal interface IStuckReminder
{
    ValueTask Schedule(int number);

    ValueTask Run(int number);
}

/// <summary>A stored key that gets its work in a call.</summary>
[MeshService(StuckServices.Call)]
internal interface IStuckCall
{
    ValueTask Run(int number);
}

/// <summary>A workflow with one step.</summary>
[MeshService(StuckServices.Job)]
internal interface IStuckJob : IWorkflow<int>;

/// <summary>Services in which the first run for a negative number ignores its token, and never returns.</summary>
/// <remarks>Each kind of work has its own service, because the log suppresses repeated events of one service.</remarks>
internal static class StuckServices
{
    internal const string Sender = "stuck-sender";
    internal const string Webhook = "stuck-webhook";
    internal const string Message = "stuck-message";
    internal const string Reminder = "stuck-reminder";
    internal const string Call = "stuck-call";
    internal const string Job = "stuck-job";

    internal static readonly TimeSpan RunTimeout = TimeSpan.FromSeconds(2);

    private static readonly TaskCompletionSource Never = new();

    internal static void AddTo(MeshBuilder mesh) => mesh
        .AddService<IStuckSender, SenderService>()
        .AddService<IStuckWebhook, WebhookService>(service => service.BackgroundTimeout = RunTimeout)
        .AddService<IStuckMessage, MessageService>(service => service.BackgroundTimeout = RunTimeout)
        .AddService<IStuckReminder, ReminderService>(service => service.BackgroundTimeout = RunTimeout)
        .AddService<IStuckCall, CallService>()
        .AddWorkflow<IStuckJob, JobWorkflow>();

    private static Task WorkAsync(string service, int number)
    {
        var marker = Path.Combine(ContainmentServices.Folder, $"{service}{number}.hung");
        var hangs = number < 0 && !File.Exists(marker);
        if (hangs)
        {
            File.WriteAllText(marker, "");
        }

        BacklogServices.RecordRun(service, number);
        return hangs ? Never.Task : Task.CompletedTask;
    }

    private static async ValueTask AddAsync(string service, int number, IState<Numbers> state)
    {
        state.Value = new Numbers { All = state.Value.All.Add(number) };
        await WorkAsync(service, number);
    }

    private sealed class SenderService(IMesh mesh) : IStuckSender
    {
        public ValueTask Send(string service, int first, int count) => mesh.SendAsync(
            messages =>
            {
                foreach (var number in Enumerable.Range(first, count))
                {
                    Write(messages, service, number);
                }
            },
            new SendOptions { MessageId = $"{service}-from-{first}" });

        private static void Write(IOutgoingMessages messages, string service, int number)
        {
            var key = $"{number}";
            switch (service)
            {
                case Webhook:
                    messages.To<IStuckWebhook>(key).Send(receiver => receiver.Run(number));
                    break;
                case Message:
                    messages.To<IStuckMessage>(key).Send(receiver => receiver.Run(number));
                    break;
                case Reminder:
                    messages.To<IStuckReminder>(key).Send(receiver => receiver.Schedule(number));
                    break;
                case Call:
                    messages.To<IStuckCall>(key).Send(receiver => receiver.Run(number));
                    break;
                default:
                    messages.To<IStuckJob>(key).Send(job => job.StartAsync(number));
                    break;
            }
        }
    }

    private sealed class WebhookService : IStuckWebhook
    {
        public ValueTask Run(int number) => new(WorkAsync(Webhook, number));
    }

    private sealed class MessageService(IState<Numbers> state) : IStuckMessage
    {
        public ValueTask Run(int number) => AddAsync(Message, number, state);
    }

    private sealed class ReminderService(IState<Numbers> state, IReminders<IStuckReminder> reminders) : IStuckReminder
    {
        public ValueTask Schedule(int number)
        {
            reminders.Set("run", TimeSpan.FromSeconds(1), key => key.Run(number));
            return default;
        }

        public ValueTask Run(int number) => AddAsync(Reminder, number, state);
    }

    private sealed class CallService(IState<Numbers> state) : IStuckCall
    {
        public ValueTask Run(int number) => AddAsync(Call, number, state);
    }

    private sealed class JobWorkflow : IWorkflowDefinition<int>
    {
        public Task RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken) =>
            context.StepAsync("work", _ => WorkAsync(Job, input), new StepOptions { Timeout = RunTimeout }, cancellationToken);
    }
}
