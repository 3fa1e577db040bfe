using Mesh.EntityFrameworkCore.Tables;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>Services that take a <see cref="DbContext"/> without <see cref="IMeshDb{TContext}"/>.</summary>
public sealed class PlainContextTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [MeshService("plain")]
    public interface IPlain
    {
        ValueTask Write();
    }

    [MeshService("till")]
    public interface ITill
    {
        /// <summary>Stores the refusal of the write, or "done".</summary>
        ValueTask Use(string how);

        ValueTask UseInReminder();

        [ReadOnly]
        ValueTask<string?> GetResult();
    }

    [PostgresTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task StatefulMethod_UsesTheContextOfItsScope_CanReadButNotWrite(bool isPooled)
    {
        await using var stock = await StartAsync(isPooled);
        foreach (var how in new[] { "save", "repository", "update", "delete", "sql", "returning", "composed" })
        {
            await stock.Cluster.Get<ITill>(how).Use(how);
            await AssertRefusedAsync(how);
        }

        await stock.Cluster.SendAsync(messages => messages.To<ITill>("message").Send(till => till.Use("save")));
        await stock.Cluster.Get<ITill>("reminder").UseInReminder();
        await AssertRefusedAsync("message");
        await AssertRefusedAsync("reminder");
        Assert.Equal(0, await stock.CountRowsAsync("till"));

        foreach (var how in new[] { "read", "factory", "joined" })
        {
            await stock.Cluster.Get<ITill>(how).Use(how);
            Assert.Equal("done", await stock.Cluster.Get<ITill>(how).GetResult());
        }

        Assert.Equal(2, await stock.CountRowsAsync("till"));

        async Task AssertRefusedAsync(string key)
        {
            string? result = null;
            await Eventually.Async(
                async () => (result = await stock.Cluster.Get<ITill>(key).GetResult()) is not null, () => $"{key} has not run", TimeSpan.FromMinutes(1));
            Mentions.All(result!, "Cannot write through StockDb", "'till'", "IMeshDb<StockDb>", "IDbContextFactory<StockDb>");
        }
    }

    [PostgresFact]
    public async Task StatelessMethod_WritesInACallAMessageAndAJob_StoresEachRow()
    {
        await using var stock = await StartAsync(isPooled: false);

        await stock.Cluster.Get<IPlain>("a").Write();
        await stock.Cluster.SendAsync(messages =>
        {
            messages.To<IPlain>("a").Send(plain => plain.Write());
            messages.Enqueue<IPlain>(plain => plain.Write());
        });

        await Eventually.Async(async () => await stock.CountRowsAsync("plain") == 3, () => "a row is missing", TimeSpan.FromMinutes(1));
        Assert.DoesNotContain(stock.Log, line => line.Contains("IMeshDb", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("SET LOCAL app.note = 'a; delete from lines'; RESET ROLE;", true, false)]
    [InlineData("-- tenant\nselect set_config('app.tenant', @p0, false)", true, false)]
    [InlineData("set role clerk; delete from lines", false, true)]
    [InlineData("select settle_accounts()", false, false)]
    [InlineData("with own as (select * from lines for update of lines) select \"insert into\" from own /* delete from */", false, false)]
    [InlineData("UPDATE shop.\"Lines\" AS l SET code = 'a' RETURNING id", false, true)]
    [InlineData("merge into lines using other on true when matched then delete returning id", false, true)]
    public void RawSql_Statements_AreRecognized(string sql, bool hasOnlySettings, bool changesRows) =>
        Assert.Equal((hasOnlySettings, changesRows), (RawSql.HasOnlySettings(sql), RawSql.ChangesRows(sql)));

    private async Task<StockCluster> StartAsync(bool isPooled)
    {
        var connection = await postgres.CreateDatabaseAsync();
        return await StockCluster.StartAsync(
            connection,
            services => _ = isPooled
                ? services.AddDbContextPool<StockDb>(Configure).AddPooledDbContextFactory<StockDb>(Configure)
                : services.AddDbContextFactory<StockDb>(Configure),
            mesh => mesh.AddService<IPlain, PlainService>().AddService<ITill, TillService>());

        void Configure(DbContextOptionsBuilder options) => options.UseNpgsql(connection);
    }

    public sealed record Till
    {
        public string? Result { get; init; }
    }

    private sealed class PlainService(LineRepository lines) : IPlain
    {
        public async ValueTask Write() => await lines.AddAsync("plain");
    }

    private sealed class TillService(
        IState<Till> state, StockDb db, LineRepository lines, IDbContextFactory<StockDb> factory, IMeshTransaction transaction,
        IReminders<ITill> reminders) : ITill
    {
        public async ValueTask Use(string how)
        {
            var error = await Record.ExceptionAsync(() => how switch
            {
                "save" => new LineRepository(db).AddAsync("till"),
                "repository" => lines.AddAsync("till"),
                "update" => db.Lines.ExecuteUpdateAsync(line => line.SetProperty(row => row.Code, "changed")),
                "delete" => db.Lines.ExecuteDeleteAsync(),
                "sql" => db.Database.ExecuteSqlAsync($"insert into lines (key) values ('till')"),
                "returning" => db.Database.SqlQuery<int>($"insert into lines (key) values ('till') returning 1").ToListAsync(),
                "composed" => db.Database.SqlQuery<int>($"with gone as (delete from lines returning 1) select * from gone").SingleAsync(),
                "read" => ReadAsync(),
                "factory" => WriteSeparatelyAsync(),
                _ => WriteInCommitAsync(),
            });
            state.Value = new() { Result = error?.Message ?? "done" };
        }

        public ValueTask UseInReminder()
        {
            reminders.Set("use", TimeSpan.FromMilliseconds(10), till => till.Use("save"));
            return default;
        }

        public ValueTask<string?> GetResult() => new(state.Value.Result);

        private async Task ReadAsync()
        {
            await db.Database.OpenConnectionAsync();
            await db.Database.ExecuteSqlAsync($"set app.tenant = 'acme'");
            Assert.Equal(["acme"], await db.Database.SqlQuery<string>($"select current_setting('app.tenant')").ToListAsync());
            await db.Lines.ToListAsync();
            await db.Database.CloseConnectionAsync();
            await db.SaveChangesAsync();
        }

        private async Task WriteSeparatelyAsync()
        {
            await using var separate = await factory.CreateDbContextAsync();
            await new LineRepository(separate).AddAsync("till");
        }

        private async Task WriteInCommitAsync()
        {
            var joined = await transaction.GetAsync();
            db.Database.SetDbConnection(joined.Connection);
            await db.Database.UseTransactionAsync(joined);
            await lines.AddAsync("till");
        }
    }
}
