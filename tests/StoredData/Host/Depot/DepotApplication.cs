using System.Security.Claims;
using Mesh;
using Mesh.Configuration;
using Mesh.Workflows;

namespace StoredData.Depot;

/// <summary>The application whose data release 1.3.0 has stored.</summary>
internal static class DepotApplication
{
    /// <summary>The name by which the checks tell the work of this host from the work that release 1.3.0 has done.</summary>
    public const string Site = "north";

    public static WebApplication Build(WebApplicationBuilder builder)
    {
        builder.Services.AddSingleton<Partners>().AddStaff("staff", FindUser);
        builder.AddNode("depot", mesh => mesh
            .AddContext<Caller>(context => context.Name = "staff")
            .AddContext<Correlation>(context => context.IdentifiesCaller = false)
            .AddAuthorization()
            .AddFilter<SharedKeysFilter>()
            .AddService<IStock, StockService>()
            .AddService<IChannel, MailChannel>()
            .AddService<IChannel, PagerChannel>(name: "pager")
            .ConfigureService("pager", pager => pager.MessageOrder = MessageOrder.Strict)
            .AddService<IOffice, OfficeService>()
            .AddService<IQuote, QuoteService>(quote => quote.ExpireAfter = TimeSpan.FromMinutes(1))
            .AddService<IPatrol, PatrolService>()
            .AddService<IColdRoom, ColdRoomService>()
            .AddWorkflow<IOrder, OrderWorkflow>()
            .AddWorkflow<IShipment, ShipmentWorkflow>()
            .AddWorkflow<ISubscription, SubscriptionWorkflow>()
            .AddWorkflow<IStocktake, StocktakeWorkflow>(stocktake => stocktake.KeepFor = TimeSpan.FromMinutes(1)));

        var app = builder.BuildWithGateway();
        app.MapMeshServices("/api").WithUser(claimTypes: "tenant").WithContext(Caller.From);
        app.MapGroup("/desk").RequireAuthorization().WithContext(Caller.From).MapDesk();
        return app;
    }

    public static object Replay(string export)
    {
        var current = WorkflowCheck.Replay(export, mesh => mesh.AddWorkflow<IOrder, OrderWorkflow>());
        var careless = WorkflowCheck.Replay(export, mesh => mesh.AddWorkflow<IOrder, CarelessOrderWorkflow>());
        return new { current.Replayed, Blocked = current.Blocked.Count, Careless = careless.Blocked.Select(finding => finding.Key) };
    }

    private static ClaimsIdentity? FindUser(string name) =>
        name == "anna" ? new([new("name", name), new("role", "manager"), new("tenant", "acme")], "staff", "name", "role") : null;
}

/// <summary>A value of the request context.</summary>
public sealed record Caller(string Tenant, string User)
{
    public static Caller From(HttpContext http) => new(http.User.FindFirstValue("tenant")!, http.User.Identity!.Name!);
}

/// <summary>A value of the stored request contexts that does not identify the caller.</summary>
public sealed record Correlation(string Id);

internal static class CallerExtensions
{
    /// <summary>Calls from <c>pbm</c> and from activation hooks have no caller.</summary>
    public static string GetUser(this IMeshContext<Caller> caller) => caller.TryGetValue(out var value) ? value.User : "nobody";
}

/// <summary>Stands in for the carrier and the insurer. Each call writes a line in the format of the stored journals.</summary>
public sealed class Partners(Journal journal, IMeshContext<Caller> caller)
{
    /// <summary>Returns the site from which the partner was called.</summary>
    public Task<string> CallAsync(string action, string subject, StepContext step)
    {
        journal.WriteLine($"{subject} {action} {caller.GetUser()} {step.Attempt} {step.Id}");
        return Task.FromResult(DepotApplication.Site);
    }
}
