using System.Collections.Concurrent;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Support;

[MeshService("send-mail")]
internal interface ISampleMail
{
    ValueTask Deliver(string recipient, string subject);

    ValueTask FollowUp(string recipient);
}

[MeshService("webhooks")]
internal interface ISampleWebhooks
{
    ValueTask Post(string name);
}

[MeshService("ship-order")]
internal interface ISampleShipping : IWorkflow<SampleShipment>;

/// <param name="Order">The key of the job.</param>
/// <param name="State">The state in which the job stays.</param>
internal sealed record SampleShipment(string Order, BackgroundState State);

/// <summary>A node with background work in each state, and the external systems that the work uses.</summary>
internal sealed class SampleWork : IAsyncDisposable
{
    /// <summary>Is part of errors, arguments and keys. Only operators may see it, and only as text.</summary>
    public const string Hostile = "\"><img src=x onerror=alert(1)>secret";

    private readonly ConcurrentBag<string> _repairedPrefixes = [];
    private readonly TaskCompletionSource _carrier = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public StoredStateHost Host { get; private set; } = null!;

    public IMeshBackground Background => Host.Services.GetRequiredService<IMeshBackground>();

    /// <summary>The recipients and orders whose work has succeeded.</summary>
    public ConcurrentQueue<string> Done { get; } = new();

    private IMesh Cluster => Host.Services.GetRequiredService<IMesh>();

    /// <summary>Starts a node that also has <see cref="SampleWorkflow"/>, and no work yet.</summary>
    public static async Task<SampleWork> StartAsync(string hocon = "", Action<IServiceCollection>? configure = null)
    {
        var work = new SampleWork();
        work.Host = await StoredStateHost.StartAsync(
            $"mesh.services.send-mail.message-attempts = 1\n{hocon}",
            services =>
            {
                services.AddSingleton(new Outside(work));
                configure?.Invoke(services);
            },
            mesh => mesh.AddWorkflow<IDelivery, SampleWorkflow>()
                .AddWorkflow<ISampleShipping, Shipping>()
                .AddService<ISampleMail, Mail>()
                .AddService<ISampleWebhooks, Webhooks>()
                .AddLimit("carrier", limit => limit.Concurrency = 4));
        return work;
    }

    /// <summary>Lets the work of the keys with this prefix succeed from now on.</summary>
    public void Repair(string prefix) => _repairedPrefixes.Add(prefix);

    /// <summary>Sends one mail for each key, and returns when all are parked. The subject is the cause of the error.</summary>
    public async Task ParkAsync(string cause, params string[] keys)
    {
        await Cluster.SendAsync(messages => Array.ForEach(keys, key => messages.To<ISampleMail>(key).Send(mail => mail.Deliver(key, cause))));
        await WaitForAsync("send-mail", BackgroundState.Failed, keys, BackgroundItemKind.Message);
    }

    /// <summary>Starts jobs, and returns when they are in a state. Only four jobs can run, and jobs are queued only behind those.</summary>
    public async Task StartJobsAsync(BackgroundState state, params string[] keys)
    {
        await Task.WhenAll(keys.Select(async key => await Cluster.Get<ISampleShipping>(key).StartAsync(new(key, state))));

        // The message that grants a limit is listed as running too, before its commit has begun the step.
        await WaitForAsync("ship-order", state, keys, BackgroundItemKind.Workflow);
    }

    /// <summary>Creates the work of a shop on a bad day.</summary>
    public async Task SeedAsync()
    {
        await Background.PauseAsync(PauseTarget.Service("webhooks"), TimeSpan.FromHours(1), "The partner's API is down", "anna");
        foreach (var key in CreateKeys("partner-", 1, 4))
        {
            await Cluster.SendAsync(messages =>
                Array.ForEach(CreateKeys("order-", 1, 78), name => messages.To<ISampleWebhooks>(key).Send(hooks => hooks.Post(name))));
        }

        await Task.WhenAll(CreateKeys("customer-", 300, 46).Select(async key => await Cluster.Get<ISampleMail>(key).FollowUp(key)));
        await ParkAsync("550 Mailbox unavailable", CreateKeys("customer-", 101, 7));
        await ParkAsync(Hostile, $"customer-{Hostile}");
        await StartJobsAsync(BackgroundState.Failed, CreateKeys("order-", 4101, 3));
        await StartJobsAsync(BackgroundState.Retrying, CreateKeys("order-", 4201, 5));
        await StartJobsAsync(BackgroundState.Scheduled, CreateKeys("order-", 4301, 9));
        await StartJobsAsync(BackgroundState.Running, CreateKeys("order-", 4401, 4));
        await StartJobsAsync(BackgroundState.Queued, CreateKeys("order-", 4501, 27));
        await Background.ChangeLimitAsync("carrier", new() { Concurrency = 2 }, "The carrier is slow", "ben");
    }

    public static string[] CreateKeys(string prefix, int first, int count) => [.. Enumerable.Range(first, count).Select(number => $"{prefix}{number}")];

    public async Task<string[]> ListKeysAsync(string name, BackgroundState state, string? prefix = null) =>
        [.. (await Background.ListAsync(new() { Name = name, State = state, KeyPrefix = prefix }, limit: 1_000)).Items.Select(item => item.Key)];

    public Task WaitUntilDoneAsync(params string[] keys) =>
        Eventually.Async(() => !keys.Except(Done).Any(), () => $"only these are done: {string.Join(", ", Done)}", Patience);

    public async ValueTask DisposeAsync()
    {
        _carrier.SetResult();
        await Host.DisposeAsync();
    }

    private Task WaitForAsync(string name, BackgroundState state, string[] keys, BackgroundItemKind kind) => Eventually.Async(
        async () =>
        {
            var page = await Background.ListAsync(new() { Name = name, State = state }, limit: 1_000);
            return !keys.Except(page.Items.Where(item => item.Kind == kind).Select(item => item.Key)).Any();
        },
        () => $"the work of {name} is not {state}",
        Patience);

    /// <summary>The external systems, as the services and the steps see them.</summary>
    internal sealed class Outside(SampleWork work)
    {
        public Task Carrier => work._carrier.Task;

        public void Use(string key, string cause)
        {
            if (!work._repairedPrefixes.Any(prefix => key.StartsWith(prefix, StringComparison.Ordinal)))
            {
                throw new InvalidOperationException("The request was not accepted.", new IOException(cause));
            }

            work.Done.Enqueue(key);
        }
    }

    internal sealed class Mail(Outside outside, IReminders<ISampleMail> reminders) : ISampleMail
    {
        public ValueTask Deliver(string recipient, string subject)
        {
            outside.Use(recipient, subject);
            return default;
        }

        public ValueTask FollowUp(string recipient)
        {
            reminders.Set("follow-up", TimeSpan.FromDays(3), mail => mail.Deliver(recipient, "How was your order?"));
            return default;
        }
    }

    internal sealed record LastWebhook
    {
        public string? Name { get; init; }
    }

    internal sealed class Webhooks(IState<LastWebhook> last) : ISampleWebhooks
    {
        public ValueTask Post(string name)
        {
            last.Value = new() { Name = name };
            return default;
        }
    }

    internal sealed class Shipping : IWorkflowDefinition<SampleShipment>
    {
        public async Task RunAsync(IWorkflowContext context, SampleShipment input, CancellationToken cancellationToken)
        {
            if (input.State == BackgroundState.Scheduled)
            {
                await context.SleepAsync("cooling-off", TimeSpan.FromDays(1), cancellationToken);
            }

            if (input.State is BackgroundState.Running or BackgroundState.Queued)
            {
                await context.StepAsync("book-pickup", BookAsync, new StepOptions { Limit = "carrier", Partition = "acme" }, cancellationToken);
                return;
            }

            var options = new StepOptions { MaxAttempts = input.State == BackgroundState.Failed ? 1 : 10, RetryDelay = TimeSpan.FromMinutes(30) };
            await context.StepAsync("print-label", PrintAsync, options, cancellationToken);

            static Task BookAsync(StepContext step) => step.Services.GetRequiredService<Outside>().Carrier.WaitAsync(step.CancellationToken);

            Task PrintAsync(StepContext step)
            {
                step.Services.GetRequiredService<Outside>().Use(input.Order, $"The address of {input.Order} is invalid: {Hostile}");
                return Task.CompletedTask;
            }
        }
    }
}
