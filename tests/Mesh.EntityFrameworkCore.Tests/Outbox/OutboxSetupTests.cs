using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

/// <summary>The outbox with each kind of registration, model, schema and role.</summary>
public sealed class OutboxSetupTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [PostgresFact]
    public async Task PooledFactory_ContextIsReused_KeepsNoMessageOfItsPreviousUse()
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var app = await ShopApp.StartWithTablesAsync(connection, services => services
            .AddPooledDbContextFactory<ShopDb>(options => options.UseNpgsql(connection).UseMeshOutbox())
            .AddScoped(provider => provider.GetRequiredService<IDbContextFactory<ShopDb>>().CreateDbContext()));
        var factory = app.Services.GetRequiredService<IDbContextFactory<ShopDb>>();
        var first = await factory.CreateDbContextAsync();
        var stale = first.Messages();
        stale.To<IJournal>("unsaved").Send(journal => journal.Add("1"));
        await first.DisposeAsync();

        await using var second = await factory.CreateDbContextAsync();

        Assert.Same(first, second);
        Assert.Throws<ObjectDisposedException>(() => stale.To<IJournal>("unsaved").Send(journal => journal.Add("2")));
        await SaveAndExpectAsync(app, second);
        await app.ExpectUntouchedAsync("unsaved");
    }

    [PostgresFact]
    public async Task Factory_Save_Delivers()
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var app = await ShopApp.StartWithTablesAsync(
            connection, services => services.AddDbContextFactory<ShopDb>(options => options.UseNpgsql(connection).UseMeshOutbox()));
        await using var db = await app.Services.GetRequiredService<IDbContextFactory<ShopDb>>().CreateDbContextAsync();

        await SaveAndExpectAsync(app, db);
    }

#if !LOWEST_DEPENDENCIES
    [PostgresFact]
    public async Task Aspire_PooledContextWithRetries_Delivers()
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var app = await ShopApp.StartWithTablesAsync(connection, services =>
        {
            var builder = Host.CreateEmptyApplicationBuilder(new());
            builder.Configuration["ConnectionStrings:shop"] = connection;
            var ofHost = builder.Services.ToArray();
            builder.AddNpgsqlDbContext<ShopDb>("shop", configureDbContextOptions: options => options.UseMeshOutbox());
            services.Add(builder.Services.Except(ofHost));
        });
        var db = app.CreateContext();

        Assert.True(db.Database.CreateExecutionStrategy().RetriesOnFailure);
        await SaveAndExpectAsync(app, db);
    }

    [PostgresFact]
    public async Task Conventions_RenameAndConvertEverything_LeaveTheOutboxAlone()
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var app = await ShopApp.StartWithTablesAsync(connection, services => services.AddDbContext<ShopDb, OpinionatedDb>(
            options => options.UseNpgsql(connection).UseMeshOutbox().UseUpperSnakeCaseNamingConvention()));

        await SaveAndExpectAsync(app, app.CreateContext());
    }
#endif

    [PostgresFact]
    public async Task LazyLoadingProxiesAndNoTracking_Save_Delivers()
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var app = await ShopApp.StartWithTablesAsync(connection, services => services.AddDbContext<ShopDb>(options => options
            .UseLazyLoadingProxies().UseQueryTrackingBehavior(QueryTrackingBehavior.NoTracking).UseMeshOutbox().UseNpgsql(connection)));

        await SaveAndExpectAsync(app, app.CreateContext());
    }

    [PostgresFact]
    public async Task OtherSchemaAndRole_WithOnlyTheDocumentedGrants_Delivers()
    {
        var connection = await postgres.CreateDatabaseAsync();
        await ShopApp.QueryAsync(connection, """create schema "My Mesh"; create role shop_app login""");
        await using var app = await ShopApp.StartAsync(
            connection,
            services => services.AddDbContext<ShopDb>(options => options.UseNpgsql($"{connection};Username=shop_app").UseMeshOutbox()),
            ShopApp.InPostgres($"{connection};Search Path='\"My Mesh\"'"));
        await app.QueryAsync($"""
            {app.CreateContext().Database.GenerateCreateScript()}
            grant usage on schema shop to shop_app; grant all on all tables in schema shop to shop_app
            """);

        foreach (var grant in new[] { """grant usage on schema "My Mesh" to""", """grant insert, select (seq) on "My Mesh".mesh_outbox to""" })
        {
            var error = await Assert.ThrowsAsync<DbUpdateException>(() => SaveAndExpectAsync(app, app.CreateContext()));
            Assert.Contains(grant, error.Message, StringComparison.Ordinal);
            await app.QueryAsync($"{grant} shop_app");
        }

        await SaveAndExpectAsync(app, app.CreateContext());
    }

    [PostgresFact]
    public async Task Migrations_ModelWithTheOutbox_DoNotTouchMeshTables()
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var without = new ShopDb(new DbContextOptionsBuilder<ShopDb>().UseNpgsql(connection).Options);
        await using var with = new ShopDb(new DbContextOptionsBuilder<ShopDb>().UseNpgsql(connection).UseMeshOutbox().Options);
        var differ = with.GetService<IMigrationsModelDiffer>();

        await with.Database.EnsureCreatedAsync();

        Assert.Equal(2, with.Model.GetEntityTypes().Count());
        Assert.Empty(differ.GetDifferences(GetModel(without), GetModel(with)));
        Assert.Empty(differ.GetDifferences(GetModel(with), GetModel(without)));
        Assert.Equal(without.Database.GenerateCreateScript(), with.Database.GenerateCreateScript());
        await using var app = await ShopApp.StartAsync(connection);
        await SaveAndExpectAsync(app, app.CreateContext());

        static IRelationalModel GetModel(ShopDb db) => db.GetService<IDesignTimeModel>().Model.GetRelationalModel();
    }

    [PostgresFact]
    public async Task Save_ContextUsesAnotherDatabase_FailsAndStoresNothing()
    {
        var (own, other) = (await postgres.CreateDatabaseAsync(), await postgres.CreateDatabaseAsync());
        await using var app = await ShopApp.StartWithTablesAsync(other, store: ShopApp.InPostgres(own));

        var withoutView = await Assert.ThrowsAsync<DbUpdateException>(() => SaveAndExpectAsync(app, app.CreateContext()));
        await using var otherCluster = await ShopApp.StartAsync(other);
        var withOtherView = await Assert.ThrowsAsync<DbUpdateException>(() => SaveAndExpectAsync(app, app.CreateContext()));

        Mentions.All(withoutView.Message, "no view public.mesh_outbox", "--state-schema");
        Mentions.All(withOtherView.Message, "another Mesh cluster");
        Assert.Equal(0, await app.CreateContext().Orders.CountAsync());
        await otherCluster.ExpectUntouchedAsync("a");
    }

    [Fact]
    public async Task Messages_IncompleteSetup_IsRefusedWithTheRemedy()
    {
        const string Unused = "Host=/nonexistent";
        await using var app = await ShopApp.StartAsync(Unused, store: "");

        AssertRefused(new DbContextOptionsBuilder().UseNpgsql(Unused), "UseMeshOutbox");
        AssertRefused(
            new DbContextOptionsBuilder().UseSqlite("Data Source=:memory:").UseMeshOutbox(), "Microsoft.EntityFrameworkCore.Sqlite", "Npgsql");
        AssertRefused(new DbContextOptionsBuilder().UseNpgsql(Unused).UseMeshOutbox(), "UseApplicationServiceProvider");
        AssertRefused(
            new DbContextOptionsBuilder().UseNpgsql(Unused).UseMeshOutbox().UseApplicationServiceProvider(app.Services), "not PostgreSQL");

        static void AssertRefused(DbContextOptionsBuilder options, params string[] parts)
        {
            using var db = new ShopDb(options.Options);
            Mentions.All(Assert.Throws<InvalidOperationException>(db.Messages).Message, parts);
        }
    }

    internal static async Task SaveAndExpectAsync(ShopApp app, ShopDb db)
    {
        db.Orders.Add(new());
        db.Messages().To<IJournal>("a").Send(journal => journal.Add("a line that is long"));
        await db.SaveChangesAsync();

        await app.ExpectAsync("a", "a line that is long");
        Assert.Equal(1, await db.Orders.CountAsync());
    }

    private sealed class OpinionatedDb(DbContextOptions<OpinionatedDb> options) : ShopDb(options)
    {
        protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder)
        {
            configurationBuilder.Properties<string>().HaveMaxLength(5).HaveColumnType("varchar(5)");
            configurationBuilder.Properties<Guid>().HaveConversion<string>();
        }

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            base.OnModelCreating(modelBuilder);
            foreach (var entity in modelBuilder.Model.GetEntityTypes())
            {
                entity.SetTableName($"app_{entity.GetTableName()}");
                entity.AddProperty("TenantId", typeof(int));
            }
        }
    }
}
