using System.Security.Claims;
using Mesh;
using Mesh.Workflows;

namespace StoredData.Clinic;

/// <summary>The application whose data release 1.5.0 has stored.</summary>
internal static class ClinicApplication
{
    public static WebApplication Build(WebApplicationBuilder builder)
    {
        builder.Services.AddStaff("badge", FindUser);
        builder.Services.AddAuthorizationBuilder().AddPolicy("doctors", policy => policy.AddAuthenticationSchemes("badge").RequireRole("doctor"));
        builder.AddNode("clinic", mesh => mesh
            .KeepEndedInstances()
            .AddContext<Shift>()
            .AddFilter<ChartFilter>()
            .AddAuthorization(authorization => authorization.AllowOperators = true)
            .AddService<IChart, ChartService>(chart => (chart.MessageAttempts, chart.ReminderAttempts) = (1, ServiceSettings.UnlimitedAttempts))
            .AddWorkflow<IStay, StayWorkflow>()
            .AddWorkflow<IScan, ScanWorkflow>()
            .AddStepFilter<ScanFilter>()
            .AddLimit("scanner", limit =>
            {
                limit.Concurrency = 2;
                limit.ConcurrencyPerPartition = 1;
                limit.Rate = new LimitRate(Count: 100, Period: TimeSpan.FromHours(1));
            }));

        var app = builder.BuildWithGateway();
        app.MapMeshServices("/api").WithUser();
        var desk = app.MapGroup("/desk").RequireAuthorization().WithUser();
        desk.MapPost("/send", (string patient, string doctor, string id, IMesh mesh) =>
            mesh.SendAsync(new Referral(patient, doctor).WriteTo, new SendOptions { MessageId = id }));
        desk.MapPost("/retry", (string scan, IMesh mesh) => mesh.Get<IScan>(scan).RetryAsync());
        desk.MapGet("/report", ReportAsync);
        return app;
    }

    public static object Replay(string export)
    {
        var result = WorkflowCheck.Replay(export, mesh => mesh.AddWorkflow<IStay, StayWorkflow>());
        return new { result.Replayed, Blocked = result.Blocked.Count };
    }

    /// <summary>The authentication type does not name the scheme, so Mesh must record the scheme in the request context.</summary>
    private static ClaimsIdentity? FindUser(string name) =>
        name == "anna" ? new([new("name", name), new("role", "doctor")], "card", "name", "role") : null;

    /// <summary>Queries the stored indexes of charts and of the views of stays.</summary>
    private static async Task<object> ReportAsync(IMesh mesh)
    {
        string[] wards = ["A", "C"];
        List<Triage> urgent = [Triage.Yellow, Triage.Red];
        var charts = mesh.Query<IChart, Chart>().WithKeyPrefix("bed-");
        var stays = mesh.Query<IStay, StayView>().Where(stay => wards.Contains(stay.Ward));
        return new
        {
            NotInA = await ListAsync(charts.Where(chart => chart.Ward != "A")),
            WithWard = await ListAsync(charts.Where(chart => chart.Ward != null)),
            Urgent = await ListAsync(charts.Where(chart => urgent.Contains(chart.Triage))),
            Elsewhere = await ListAsync(charts.Where(chart => !wards.Contains(chart.Ward))),
            Narrowed = await ListAsync(charts.WithKeyPrefix("ann")),
            Stays = await ListAsync(stays),
            Running = await ListAsync(stays.WhereInstance(instance => instance.Phase == WorkflowPhase.Running)),
            Info = await mesh.Query<IStay, WorkflowInfo>().WithKeyPrefix("ann").Select(item => item.Value.View).SingleAsync(),
        };
    }

    private static ValueTask<List<string>> ListAsync<TState>(MeshQuery<TState> query)
        where TState : class => query.OrderByKey().Select(item => item.Key).ToListAsync();
}
