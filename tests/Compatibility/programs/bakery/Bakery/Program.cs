using Bakery;
using Mesh;
using Mesh.Configuration;
using Microsoft.Extensions.Time.Testing;

var builder = WebApplication.CreateBuilder(args);
var site = new Site(builder.Configuration["Site"]!);
builder.Services.AddSingleton(site).AddSingleton(site.Name == "future" ? new FutureClock() : TimeProvider.System);
builder.Services.AddAuthorizationBuilder().AddPolicy("staff", policy => policy.RequireRole("staff"));
builder.AddMesh(mesh =>
{
    mesh.AddHoconFile(Path.Combine(AppContext.BaseDirectory, "bakery.conf"))
        .AddFilter<BranchFilter>()
        .AddService<IOven, Oven>(oven => (oven.JobRecords, oven.RepeatedSends) = (true, RepeatedSends.Deliver))
        .AddService<IShelf, Shelf>(shelf => (shelf.StrictDeletion, shelf.OnRollback) = (true, OnRollback.RestoreState))
        .AddWorkflow<IOrder, Order>()
        .AddSchedule<IOven>("cake", "0 6 1 6, 12 *", "UTC", oven => oven.Bake("cake"))
        .AddSchedule<IShelf>("refill", "0 6 1 6 *", "UTC", shelf => shelf.Fill());
    if (site.Name != "late") // without the workflow, the start of a child stays queued
    {
        mesh.AddWorkflow<IBatch, Batch>();
    }

    if (builder.Configuration.GetConnectionString("bakery") is { } database)
    {
        mesh.UsePostgresCluster(database);
    }
});

var app = builder.Build();
app.MapMesh("/mesh").WithDashboardPolicies(viewerPolicy: "staff", operatorPolicy: "staff");
app.MapMeshServices("/api").AllowAnonymous();

var desk = app.MapGroup("/desk");
desk.MapPost("/bake", (string item, IMesh mesh) => mesh.EnqueueAsync<IOven>(oven => oven.Bake(item)));
desk.MapPost("/follow-up", (string id, IMesh mesh) => mesh.SendAsync(messages => messages.To<IOven>(id).Send(oven => oven.Bake("follow-up"))));
desk.MapPost("/enqueue", (string id, string? item, IMesh mesh) =>
    mesh.SendAsync(messages => messages.Job<IOven>(id).Enqueue(oven => oven.Bake(item ?? id))));
desk.MapPost("/delay", (string id, int seconds, IMesh mesh) =>
    mesh.SendAsync(messages => messages.Job<IOven>(id).EnqueueAfter(TimeSpan.FromSeconds(seconds), oven => oven.Bake(id))));
desk.MapPost("/cancel", (string id, IMesh mesh) => mesh.SendAsync(messages => messages.Job<IOven>(id).Cancel()));
desk.MapPost("/interrupt", (string id, IMeshBackground background) => background.CancelJobAsync("oven", id));
desk.MapPost("/inspect", (string key, IMesh mesh) => mesh.SendAsync(messages => messages.To<IShelf>(key).Send(shelf => shelf.Inspect())));
desk.MapPost("/fill", (string key, IMesh mesh) =>
    mesh.SendAsync(messages => messages.To<IShelf>(key).SendAfter(TimeSpan.Zero, shelf => shelf.Fill())));
desk.MapGet("/journal", () => site.Journal);
desk.MapGet("/job", async (string id, IMesh mesh) =>
    await mesh.FindJobAsync<IOven>(id) is { } job ? $"{job.State} {job.Attempts}" : "unknown");
desk.MapGet("/runs", async (IMeshBackground background) => (await background.ListSchedulesAsync()).SelectMany(
    schedule => schedule.RecentRuns.Select(run => $"{run.Key.Split('/')[0]} {run.DueTime.Year} {run.State}")));
desk.MapGet("/test-kit", async () =>
{
    await using var cluster = await MeshTestCluster.StartAsync(nodes: 1, new FakeTimeProvider(), mesh => mesh.AddService<IOven, Oven>(), new()
    {
        Services = services => services.AddSingleton(new Site("new")),
        Grace = TimeSpan.FromMinutes(1),
        Timeout = TimeSpan.FromMinutes(2),
    });
    await cluster.SendAsync(messages => messages.Job<IOven>("bun").EnqueueAfter(TimeSpan.FromMinutes(1), oven => oven.Bake("bun")));
    await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
    return await cluster.FindJobAsync<IOven>("bun") is { State: MeshJobState.Succeeded };
});

app.Run();
