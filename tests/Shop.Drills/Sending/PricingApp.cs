using Mesh;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Shop.Catalog;

namespace Shop.Drills.Sending;

/// <summary>Runs the shop's <see cref="ChangePriceHandler"/> in every place. The setting <c>HasNode</c> adds a node.</summary>
public static class PricingApp
{
    private static readonly NewPrice Price = new(2);

    // No time limit may end a commit that the test holds.
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(3);

    public static void Main(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.Configuration["Mesh:Requests:MaxDeadline"] = $"{TimeLimit.TotalSeconds}s";
        var database = builder.Configuration.GetConnectionString("shop")!;
        var hasNode = builder.Configuration.GetValue<bool>("HasNode");
        builder.Services.AddDbContext<ShopDb>(options => options
            .UseNpgsql($"{database};Command Timeout=0", npgsql => npgsql.EnableRetryOnFailure())
            .UseMeshOutbox());
        builder.Services.AddScoped<TransactionBehavior>().AddScoped<ChangePriceHandler>();
        if (hasNode)
        {
            builder.AddMesh(mesh => mesh
                .UsePostgresCluster(database)
                .UseDbContext<ShopDb>()
                .AddService<IPricing, PricingService>(pricing => pricing.BackgroundTimeout = TimeLimit)
                .AddService<IEventLog, EventLog>()
                .AddService<INotifier, Notifier>()
                .AddWorkflow<IRepricing, RepricingWorkflow>());
        }
        else
        {
            builder.AddMeshOutbox(mesh => mesh.UsePostgresCluster(database));
        }

        var app = builder.Build();
        app.MapGet("/", () => "ready");
        app.MapPost("/endpoint/{sku}", (string sku, ChangePriceHandler handler) => handler.HandleAsync(sku, Price.Amount));
        MapSend(app, "step", (sku, db) => db.Messages().To<IRepricing>(sku).Send(repricing => repricing.StartAsync(Price)));
        MapSend(app, "message", (sku, db) => db.Messages().To<IPricing>(sku).Send(pricing => pricing.Change(Price)));
        MapSend(app, "event", (sku, db) => db.Messages().Publish(sku, Price));
        MapSend(app, "stateless", (sku, db) => db.Messages().To<INotifier>(sku).Send(notifier => notifier.Notify(sku)));
        if (hasNode)
        {
            app.MapMesh("/mesh");
            app.MapPost("/call/{sku}", (string sku, IMesh mesh) => mesh.Get<IPricing>(sku, new() { Deadline = TimeLimit }).Change(Price));
        }

        app.Run();
    }

    private static void MapSend(WebApplication app, string place, Action<string, ShopDb> send) =>
        app.MapPost($"/{place}/{{sku}}", (string sku, ShopDb db) =>
        {
            send(sku, db);
            return db.SaveChangesAsync();
        });
}
