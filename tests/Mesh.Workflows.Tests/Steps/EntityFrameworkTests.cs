using Mesh.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Workflows.Tests;

/// <summary>Steps that use an injected DbContext, with the replay setting of production and PostgreSQL as Mesh's store.</summary>
public sealed class EntityFrameworkTests(PostgresServer postgres) : IClassFixture<PostgresServer>
{
    [MeshService("invoice")]
    internal interface IInvoice : IWorkflow<string>;

    [PostgresFact]
    public async Task Steps_ThatAreRetriedRefusedOrParallel_SaveOnlyTheirOwnRows()
    {
        var connection = postgres.ConnectionTo("public");
        await using var cluster = await MeshTestCluster.StartAsync(
            1, TimeProvider.System, mesh => mesh.AddWorkflow<IInvoice, Invoice>(), new()
            {
                Hocon = $"mesh.workflows.always-replay = off\nmesh.state.postgres = \"\"\"{connection}\"\"\"",
                Services = services => services.AddDbContext<Ledger>(options => options.UseNpgsql(connection)),
                Timeout = TimeSpan.FromMinutes(1),
            });
        await using var scope = cluster.Nodes[0].Services.CreateAsyncScope();
        var ledger = scope.ServiceProvider.GetRequiredService<Ledger>();
        await ledger.GetService<IRelationalDatabaseCreator>().CreateTablesAsync();

        foreach (var kind in new[] { "retried", "refused", "parallel" })
        {
            await cluster.Get<IInvoice>(kind).StartAsync(kind);
            await cluster.Get<IInvoice>(kind).GetResultAsync().WaitAsync(TimeSpan.FromMinutes(1));
        }

        var rows = await ledger.Lines.Select(line => line.Text).ToListAsync();
        Assert.Equal(
            ["after the refusal", "parallel 0", "parallel 1", "parallel 2", "parallel 3", "parallel 4", "retried"],
            rows.Order(StringComparer.Ordinal));
    }

    internal sealed class Line
    {
        public int Id { get; set; }

        public string Text { get; set; } = "";
    }

    internal sealed class Ledger(DbContextOptions<Ledger> options) : DbContext(options)
    {
        public DbSet<Line> Lines => Set<Line>();
    }

    internal sealed class Invoice : IWorkflowDefinition<string>
    {
        private static readonly StepOptions Quick = new() { RetryDelay = TimeSpan.Zero };

        private readonly Ledger _ledger;
        private readonly DbSet<Line> _lines;

        public Invoice(Ledger ledger) => (_ledger, _lines) = (ledger, ledger.Lines);

        public async Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken)
        {
            if (input == "parallel")
            {
                await Task.WhenAll(Enumerable.Range(0, 5).Select(index => SaveAsync(context, $"parallel {index}", _ => null)));
                return;
            }

            try
            {
                await SaveAsync(context, input, step => (input, step.Attempt) switch
                {
                    ("refused", _) => MeshException.Refused("over-limit", "The amount is too high."),
                    (_, 1) => new TimeoutException(),
                    _ => null,
                });
            }
            catch (MeshException)
            {
                await SaveAsync(context, "after the refusal", _ => null);
            }
        }

        private Task<int> SaveAsync(IWorkflowContext context, string text, Func<StepContext, Exception?> findFailure) => context.StepAsync(
            text,
            async step =>
            {
                _lines.Add(new() { Text = text });
                return findFailure(step) is { } failure ? throw failure : await _ledger.SaveChangesAsync(step.CancellationToken);
            },
            Quick);
    }
}
