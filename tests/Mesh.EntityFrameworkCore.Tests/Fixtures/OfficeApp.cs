using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.EntityFrameworkCore.Tests.Fixtures;

/// <summary>An application that reads its connection string as the manual does.</summary>
internal static class OfficeApp
{
    public const string Setting = "ConnectionStrings:office";
    public const string CountsSetting = "CountsRoundTrips";

    public static void Main(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddSingleton<Effects>();
        var early = builder.Configuration["ReadsEarly"] is null ? null : builder.Configuration[Setting];
        builder.Services.AddDbContext<OfficeDb>(options => options.UseNpgsql(early ?? builder.Configuration[Setting]).UseMeshOutbox());
        _ = builder.Configuration["OnlySends"] is null ? builder.AddMesh(Configure) : builder.AddMeshOutbox(Configure);
        builder.Build().Run();

        void Configure(MeshBuilder mesh)
        {
            mesh.UsePostgresCluster(builder.Configuration.GetConnectionString("office")!);
            Action<MeshBuilder> addServices = builder.Configuration[CountsSetting] is null ? AddServices : AddCountedServices;
            addServices(mesh);
        }
    }

    public static void AddServices(MeshBuilder mesh) => mesh
        .AddService<IDesk, DeskService>()
        .AddService<IPorter, PorterService>()
        .AddWorkflow<ILetter, LetterJob>(letter => letter.MaxConcurrentSteps = 1)
        .AddLimit("post", limit => limit.Concurrency = 2);

    private static void AddCountedServices(MeshBuilder mesh) => mesh
        .UseDbContext<OfficeDb>()
        .AddService<IClerk, ClerkService>()
        .AddService<ICourier, CourierService>()
        .AddService<IRecruiter, RecruiterService>()
        .AddWorkflow<IErrand, ErrandJob>()
        .AddLimit("errands", limit => limit.Concurrency = 2);
}

public sealed record Employee(int Id);

public sealed record Badge(int Id, string Text);

public sealed class OfficeDb(DbContextOptions<OfficeDb> options) : DbContext(options)
{
    public DbSet<Employee> Employees => Set<Employee>();

    public DbSet<Badge> Badges => Set<Badge>();
}

/// <summary>Runs <see cref="OfficeApp"/>.</summary>
/// <param name="development">The connection string in the application's <c>appsettings.json</c>; null for none.</param>
/// <param name="configure">The test's overrides.</param>
internal sealed class OfficeFactory(string? development, Action<IWebHostBuilder> configure) : WebApplicationFactory<OfficeDb>
{
    private readonly string _root = Directory.CreateTempSubdirectory("mesh-office-").FullName;

    static OfficeFactory() =>
        Environment.SetEnvironmentVariable("ASPNETCORE_TEST_CONTENTROOT_MESH_ENTITYFRAMEWORKCORE_TESTS", AppContext.BaseDirectory);

    public OfficeFactory(string database)
        : this(development: null, web => web.UseSetting(OfficeApp.Setting, database))
    {
    }

    public ConcurrentQueue<int> LogEvents { get; } = new();

    public IMesh Mesh => Services.GetRequiredService<IMesh>();

    public Effects Effects => Services.GetRequiredService<Effects>();

    public async Task UseDbAsync(Func<OfficeDb, Task> use)
    {
        await using var scope = Services.CreateAsyncScope();
        await use(scope.ServiceProvider.GetRequiredService<OfficeDb>());
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder)
    {
        var settings = development is null ? "{}" : JsonSerializer.Serialize(new { ConnectionStrings = new { office = development } });
        File.WriteAllText(Path.Combine(_root, "appsettings.json"), settings);
        configure(builder.UseContentRoot(_root).ConfigureLogging(log => log.ClearProviders().AddProvider(new EventIds(LogEvents))));
    }

    private sealed class EventIds(ConcurrentQueue<int> ids) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            ids.Enqueue(eventId.Id);

        public void Dispose()
        {
        }
    }
}
