using Akka.Actor;
using Akka.Hosting;
using Mesh;

namespace StoredData.Harbor;

/// <summary>The application whose data release 2.0.0 has stored.</summary>
internal static class HarborApplication
{
    public static WebApplication Build(WebApplicationBuilder builder)
    {
        builder.Services.AddSingleton<Crew>().AddStaff("badge", name => new([new("name", name)], "badge", "name", "role"));
        if (Crew.Site is not null)
        {
            builder.Services.AddSingleton<TimeProvider>(new ShiftedClock(TimeSpan.FromDays(Crew.Site == "future" ? 36_525 : -730)));
        }

        builder.AddNode("harbor", Configure);
        var app = builder.BuildWithGateway();
        app.MapMeshServices("/api").AllowAnonymous();
        var desk = app.MapGroup("/desk");
        MapWork<ICrane>(desk.MapGroup("/crane"));
        MapWork<ITug>(desk.MapGroup("/tug"));
        MapWork<IBerth>(desk.MapGroup("/berth"));
        MapWork<IYard>(desk.MapGroup("/yard"));
        desk.MapPost("/publish", (string name, bool isSealed, IMesh mesh) =>
            mesh.SendAsync(messages => messages.Publish<Arrival>(name, isSealed ? new SealedArrival(name) : new Arrival(name)), new() { MessageId = name }));
        desk.MapPost("/once", (string name, IMesh mesh) =>
            mesh.SendAsync(messages => messages.To<IBerth>("inbox").Send(berth => berth.Work(name)), new() { MessageId = "once" })).WithUser();
        desk.MapPost("/route", (string name, IRequiredActor<Delivery> route) => route.ActorRef.Tell(new Delivery(name)));
        desk.MapPost("/start-later", (string name, IMesh mesh) =>
            mesh.SendAsync(messages => messages.To<IVoyage>(name).SendAfter(TimeSpan.FromDays(1), voyage => voyage.StartAsync(name))));
        desk.MapPost("/change", (BackgroundAction action, string name, BackgroundState state, string[] id, IMeshBackground background) =>
            background.ChangeAsync(action, new() { Name = name, State = state, Ids = id is [] ? null : [.. id] }));
        desk.MapPost("/resume", (IMeshBackground background) => background.ResumeAsync(PauseTarget.Service("tug")));
        desk.MapGet("/job", async (string id, IMesh mesh) => await mesh.FindJobAsync<ICrane>(id) is { } job ? $"{job.State} {job.Attempts}" : "unknown");
        desk.MapGet("/runs", async (IMeshBackground background) =>
            (await background.ListSchedulesAsync()).SelectMany(schedule => schedule.RecentRuns.Select(run => $"{schedule.Name} {run.State}")));
        return app;
    }

    private static void Configure(MeshBuilder mesh)
    {
        mesh.Set("mesh.state.suspect-wait", "0s") // the checks need not wait for the work that ran in the crash
            .Set("mesh.state.lease-clock", Crew.Site is null ? "database" : "node")
            .Set("mesh.workflows.method-timeout", "1m")
            .ConfigureServiceDefaults(service => (service.MessageAttempts, service.ReminderAttempts) = (2, 2))
            .ConfigureServiceDefaults(service => service.BackgroundTimeout = TimeSpan.FromMinutes(10))
            .AddContext<Flag>()
            .AddService<ICrane, Crane>()
            .AddService<ITug, Tug>()
            .AddService<IBerth, Berth>()
            .AddWorkflow<IVoyage, Voyage>(voyage => voyage.MaxConcurrentSteps = Crew.Site is null ? null : 2)
            .AddLimit("locks", limit => limit.Concurrency = 1)
            .AddRoute<Delivery, IYard>(route => route.On<Delivery>(delivery => delivery.Name).Call((yard, delivery) => yard.Work(delivery.Name)))
            .AddSchedule<ITug>("run-paused", "0 6 1 6 *", "UTC", tug => tug.Work("run-paused"));
        foreach (var name in new[] { "run-succeeded", "run-retrying", "run-failed", "run-running" })
        {
            mesh.AddSchedule<ICrane>(name, "0 6 1 6 *", "UTC", crane => crane.Work(name));
        }

        if (Crew.Site is null or "future")
        {
            mesh.AddService<IYard, Yard>();
        }
    }

    private static void MapWork<T>(RouteGroupBuilder service)
        where T : class, IWorker
    {
        service.MapPost("/enqueue", (string key, string? name, IMesh mesh) =>
            mesh.SendAsync(messages => messages.Job<T>(key).Enqueue(worker => worker.Work(name ?? key))));
        service.MapPost("/enqueue-later", (string key, IMesh mesh) =>
            mesh.SendAsync(messages => messages.Job<T>(key).EnqueueAfter(TimeSpan.FromDays(1), worker => worker.Work(key))));
        service.MapPost("/cancel-job", (string key, IMesh mesh) => mesh.SendAsync(messages => messages.Job<T>(key).Cancel()));
        service.MapPost("/send", (string key, string? name, IMesh mesh) =>
            mesh.SendAsync(messages => messages.WithContext(new Flag("NO")).To<T>(key).Send(worker => worker.Work(name ?? key))));
        service.MapPost("/send-later", (string key, int? seconds, IMesh mesh) => mesh.SendAsync(
            messages => messages.To<T>(key).SendAfter(TimeSpan.FromSeconds(seconds ?? 86_400), worker => worker.Work(key), name: "later")));
        service.MapPost("/cancel-message", (string key, IMesh mesh) => mesh.SendAsync(messages => messages.To<T>(key).CancelMessage("later")));
    }
}
