using System.Diagnostics.Metrics;
using System.Text.Json;
using Mesh.Administration;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Services;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Workflows;

/// <summary>The workflows of one node, and their registrations in the container.</summary>
internal sealed class WorkflowHosting : IMeshExtension
{
    private readonly List<(WorkflowShape Shape, WorkflowOptions Options, Action<IServiceCollection> AddAlias)> _workflows = [];

    public Dictionary<string, LimitSettings> Limits { get; } = [];

    public List<Func<IServiceProvider, IStepFilter>> StepFilters { get; } = [];

    public static WorkflowHosting For(MeshBuilder mesh)
    {
        if (mesh.Extensions.OfType<WorkflowHosting>().FirstOrDefault() is not { } hosting)
        {
            mesh.Extensions.Add(hosting = new());
        }

        return hosting;
    }

    public void Add<TContract>(WorkflowShape shape, WorkflowOptions options) => _workflows.Add((
        shape,
        options,
        services => services.AddSingleton(provider => new WorkflowEngine<TContract>(
            provider.GetServices<WorkflowEngine>().Single(engine => engine.Definition.Shape == shape)))));

    /// <summary>Returns the definitions. The contracts must have been validated.</summary>
    public IEnumerable<WorkflowDefinition> CreateDefinitions(WorkflowSettings settings, JsonSerializerOptions json, int maxPayloadBytes) =>
        _workflows.Select(workflow => new WorkflowDefinition(
            workflow.Shape, ServiceContract.Of(workflow.Shape.Contract, json).Contract!, settings.With(workflow.Options), maxPayloadBytes));

    public void AddTo(IServiceCollection services, Deployment deployment, MeshOptions options)
    {
        var settings = WorkflowSettings.Read(deployment.Settings);
        settings = settings with
        {
            Limits = LimitSettings.ToJson(Limits),
            ConcurrentStarts = options.ConcurrentStarts,
            ComparesReplays = settings.AlwaysReplay is null && services.Any(service => service.ServiceType == typeof(NodeSubstitutes)),
            Safeguards = (Safeguards)services.Last(service => service.ServiceType == typeof(Safeguards)).ImplementationInstance!,
        };
        foreach (var definition in CreateDefinitions(settings, options.Json, options.Requests.MaxPayloadBytes))
        {
            services.AddSingleton(provider => CreateEngine(definition, provider));
            services.AddSingleton<IKeyRetention>(new InstanceRetention(definition.Service, definition.Settings.KeepFor));
        }

        _workflows.ForEach(workflow => workflow.AddAlias(services));
        services.AddSingleton(provider => new NodeLimits(Limits, provider.GetRequiredService<MeshRuntime>().Node)
        {
            IsMissing = provider.GetRequiredService<StorePeers>().IsMissing,
            Calls = CreateCalls(provider),
            Pauses = provider.GetRequiredService<MeshRuntime>().Pauses,
        });
        services.AddSingleton<PausedSteps>();
        services.AddSingleton<IPausableSteps>(provider => provider.GetRequiredService<PausedSteps>());
        services.AddSingleton<IBackgroundWork>(provider => provider.GetRequiredService<PausedSteps>());
        services.AddSingleton(provider => new SuspectSteps(provider.GetRequiredService<MeshRuntime>().Node.RequestClock));
        services.AddSingleton<IWorkflowBacklogs>(
            provider => new WorkflowBacklogs(provider.GetServices<WorkflowEngine>(), provider.GetRequiredService<IWorkflowOperations>));
        services.AddSingleton(provider => new StepFilters([.. StepFilters.Select(create => create(provider))]));
        services.AddSingleton<IBackgroundWork, StepWork>();
        services.AddSingleton(provider => new ApplicationPools(
            provider.GetRequiredService<ConnectionBudget>(),
            provider.GetServices<ObservedContext>(),
            services.Select(service => service.ServiceType)));
        services.AddSingleton<WorkflowOperations>();
        services.AddSingleton<IInstanceWork, InstanceWork>();
        services.AddSingleton<IWorkflowOperations>(provider => provider.GetRequiredService<WorkflowOperations>());
        services.AddSingleton(WorkflowPalette.Create());
        services.AddSingleton<IStartupStep>(provider => new Startup(settings, provider));
    }

    private static BackgroundCalls CreateCalls(IServiceProvider provider)
    {
        var client = provider.GetRequiredService<MeshClient>();
        return new(
            (service, key, payload) => client.SendAsync(service, key, payload, WorkflowEngine.ReportOptions, CancellationToken.None),
            provider.GetService<NodeSubstitutes>()?.Pool);
    }

    private static WorkflowEngine CreateEngine(WorkflowDefinition definition, IServiceProvider provider)
    {
        var (runtime, client) = (provider.GetRequiredService<MeshRuntime>(), provider.GetRequiredService<MeshClient>());
        var (store, queries) = (provider.GetRequiredService<StoreConnection>(), provider.GetRequiredService<QueryDispatcher>());
        var keys = runtime.Services.Keyed.Single(keyed => keyed.Definition.Name == definition.Service);

        // The engine blocks an instance whose method hangs. That verdict must come first, or each retry would lose another thread.
        keys.HangWatch.AbandonAfter = TimeSpan.FromTicks(
            Math.Max(keys.HangWatch.AbandonAfter.Ticks, 2 * definition.Settings.MethodTimeout.Ticks));
        var mailboxes = new MailboxReader(definition, store, runtime.Node.RequestClock);
        var host = new EngineHost(
            new(store, runtime.Node, () => queries.Find(definition.Service)?.Queries),
            new InstancePlacement(definition.Service, runtime.Node.Name, store, runtime.Options.Keys.HoldsReminders, () => runtime.State.View),
            provider.GetRequiredService<SuspectSteps>(),
            CreateCalls(provider))
        {
            IsMissing = provider.GetRequiredService<StorePeers>().IsMissing,
            Pace = provider.GetRequiredService<SuspectPace>(),
            Hangs = keys.Hangs,
            Pools = provider.GetRequiredService<ApplicationPools>(),
            ListStartsAsync = mailboxes.ListStartsAsync,
            ListDelayedStartsAsync = mailboxes.ListDelayedStartsAsync,
            FindChildStartAsync = mailboxes.FindChildStartAsync,
            IsWithdrawnAsync = mailboxes.IsWithdrawnAsync,
            ReadInstanceAsync = mailboxes.ReadInstanceAsync,
            Pauses = runtime.Pauses,
        };

        // A pause ends on a timer. In a test, the starts would wait until the test advances its clock.
        host = provider.GetService<NodeSubstitutes>() is null ? host with { IsLimitBehindAsync = mailboxes.IsLimitBehindAsync } : host;
        var engine = new WorkflowEngine(
            definition,
            runtime.Node,
            provider,
            (key, payload, options, token) => client.SendAsync(definition.Service, key, payload, options, token),
            host);
        runtime.ManagedNode.Drain.Add(engine.Steps);
        keys.MayUseReserve = payload => FinishingRequests.Includes(payload.Span, hasLimits: !definition.Settings.Limits.IsEmpty);
        return engine;
    }

    /// <summary>Checks the workflows and creates their metrics, before the node takes requests.</summary>
    private sealed class Startup(WorkflowSettings settings, IServiceProvider provider) : IStartupStep
    {
        public void Run()
        {
            var (engines, log) = (provider.GetServices<WorkflowEngine>().ToArray(), provider.GetRequiredService<MeshRuntime>().Node.Log);
            if (engines.SelectMany(Validate).ToArray() is { Length: > 0 } errors)
            {
                throw new MeshConfigurationException([.. errors]);
            }

            foreach (var (service, name) in settings.Retired
                .Where(entry => !engines.Any(engine => engine.Definition.Service == entry.Service)))
            {
                log.SettingHasNoEffect(
                    $"\"{service}:{name}\" in {WorkflowSettings.RetiredPath}", $"this node has no workflow '{service}'.");
            }

            foreach (var method in engines.SelectMany(engine => IgnoredMembers.FindSignalHandlers(engine.Definition.Shape)))
            {
                log.SettingHasNoEffect(
                    $"the method {TypeNames.Of(method.ReflectedType!)}.{method.Name}",
                    "a signal does not call a method of the workflow's class. Wait for the signal with ReceiveAsync. If RunAsync calls "
                    + "this method, make the method private.");
            }

            if (engines.Length == 0 && provider.GetRequiredService<StepFilters>().All.Count > 0)
            {
                log.SettingHasNoEffect("AddStepFilter", "this node has no workflow.");
            }

            if (engines.Length > 0 && !settings.InspectsTasks)
            {
                log.TaskInspectionUnavailable(Environment.Version);
            }

            foreach (var definition in engines.Select(engine => engine.Definition))
            {
                if (CompilerPatterns.FindUnknownMethod(definition.Shape.Class) is { } method)
                {
                    log.TaskInspectionLimited(definition.Service, method);
                }

                if (CompilerPatterns.FindUnknownClosure(definition.Shape.Class) is { } closure)
                {
                    log.ClosuresUnknown(definition.Service, closure);
                }
            }

            provider.GetRequiredService<PausedSteps>().Start();
            var meter = provider.GetRequiredService<IMeterFactory>().Create(MeshMeters.Services);
            WorkflowMeter.Create(meter, engines, provider.GetRequiredService<NodeLimits>(), provider.GetRequiredService<MailNotices>());
        }

        private IEnumerable<string> Validate(WorkflowEngine engine)
        {
            var shape = engine.Definition.Shape;
            var errors = engine.Activator.Validate().Concat(IgnoredMembers.Validate(shape));

            // A registration by type, as from an assembly scan, would only call the same constructor.
            return provider.GetRequiredService<ServiceRegistrations>().Find(shape.Class) is { ImplementationType: null }
                ? errors.Append(
                    $"Mesh cannot use the registration of {TypeNames.Of(shape.Class)}, because it calls the constructor of a workflow itself. "
                    + "Register the workflow's dependencies instead, such as a typed HttpClient.")
                : errors;
        }
    }
}
