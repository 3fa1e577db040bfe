using Mesh;

namespace StoredData.Bakery;

/// <summary>The application whose data release 1.8.0 has stored.</summary>
internal static class BakeryApplication
{
    public static WebApplication Build(WebApplicationBuilder builder)
    {
        builder.AddNode("bakery", mesh => mesh
            .KeepEndedInstances()
            .Set("mesh.state.suspect-wait", "0s") // the checks need not wait for the work that ran in the crash
            .AddFilter<BranchFilter>()
            .AddService<IOven, Oven>(oven => (oven.JobRecords, oven.BackgroundTimeout) = (true, TimeSpan.FromMinutes(10)))
            .AddService<IShelf, Shelf>()
            .AddWorkflow<IOrder, Order>()
            .AddWorkflow<IBatch, Batch>()
            .AddSchedule<IOven>("cake", "0 6 1 6, 12 *", "UTC", oven => oven.Bake("cake"))
            .AddSchedule<IShelf>("refill", "0 6 1 6 *", "UTC", shelf => shelf.Fill()));

        var app = builder.BuildWithGateway();
        app.MapMeshServices("/api").AllowAnonymous();
        var desk = app.MapGroup("/desk");
        desk.MapPost("/enqueue", (string id, string? item, IMesh mesh) =>
            mesh.SendAsync(messages => messages.Job<IOven>(id).Enqueue(oven => oven.Bake(item ?? id))));
        desk.MapPost("/interrupt", (string id, IMeshBackground background) => background.CancelJobAsync("oven", id));
        desk.MapGet("/job", async (string id, IMesh mesh) =>
            await mesh.FindJobAsync<IOven>(id) is { } job ? $"{job.State} {job.Attempts}" : "unknown");
        desk.MapGet("/runs", async (IMeshBackground background) => (await background.ListSchedulesAsync()).SelectMany(
            schedule => schedule.RecentRuns.Select(run => $"{run.Key.Split('/')[0]} {run.DueTime.Year} {run.State}")));
        return app;
    }
}
