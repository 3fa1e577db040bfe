using System.Data.Common;
using System.Diagnostics;
using Mesh.Workflows;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Faults.Services;

/// <summary>Stands for the application's endpoints.</summary>
[MeshService(ReportServices.Endpoint)]
internal interface IReportEndpoint
{
    /// <summary>Starts jobs, whose keys are their numbers. A repeated call sends nothing twice.</summary>
    ValueTask StartJobs(int count);

    /// <summary>Runs a trivial query with the application's context.</summary>
    ValueTask<QueryOutcome> Read();
}

/// <summary>A job that holds a connection of the application's context for five seconds.</summary>
[MeshService(ReportServices.Job)]
internal interface IReportJob : IWorkflow<int>;

/// <summary>The outcome of an endpoint's query.</summary>
/// <param name="Seconds">How long the query took, including the wait for a connection.</param>
/// <param name="Error">Why the query failed; null if it succeeded.</param>
internal sealed record QueryOutcome(double Seconds, string? Error);

/// <summary>The application's context. It does not retry, so a refused connection is visible.</summary>
internal sealed class ReportDb(DbContextOptions<ReportDb> options) : DbContext(options);

/// <summary>The services of the scenario in which jobs and an endpoint share the application's connections.</summary>
internal static class ReportServices
{
    internal const string Endpoint = "report-endpoint";
    internal const string Job = "report-job";

    internal static IServiceCollection AddReportDatabase(this IServiceCollection services) =>
        ContainmentServices.ConnectionString is { } connectionString
            ? services.AddDbContext<ReportDb>(options => options.UseNpgsql(connectionString))
            : services;

    internal static void AddTo(MeshBuilder mesh) => mesh.AddService<IReportEndpoint, EndpointService>().AddWorkflow<IReportJob, JobWorkflow>();

    private sealed class EndpointService(IMesh mesh, IServiceScopeFactory scopes) : IReportEndpoint
    {
        public ValueTask StartJobs(int count) => mesh.SendAsync(
            messages =>
            {
                foreach (var number in Enumerable.Range(0, count))
                {
                    messages.To<IReportJob>($"{number}").Send(job => job.StartAsync(number));
                }
            },
            new SendOptions { MessageId = "reports" });

        public async ValueTask<QueryOutcome> Read()
        {
            var watch = Stopwatch.StartNew();
            await using var scope = scopes.CreateAsyncScope();
            try
            {
                await scope.ServiceProvider.GetRequiredService<ReportDb>().Database.ExecuteSqlRawAsync("select 1");
                return new(watch.Elapsed.TotalSeconds, null);
            }
            catch (Exception exception) when (exception is DbException or InvalidOperationException) // EF Core wraps transient errors
            {
                return new(watch.Elapsed.TotalSeconds, exception.GetBaseException().Message);
            }
        }
    }

    private sealed class JobWorkflow : IWorkflowDefinition<int>
    {
        public Task RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken) =>
            context.StepAsync("build", step => BuildAsync(input, step), cancellationToken);

        private static async Task BuildAsync(int number, StepContext step)
        {
            BacklogServices.RecordRun(Job, number, step.Run);
            await step.Services.GetRequiredService<ReportDb>().Database.ExecuteSqlRawAsync("select pg_sleep(5)", step.CancellationToken);
        }
    }
}
