using Mesh;

namespace StoredData.Bank;

/// <summary>The application whose data release 0.9.0 has stored.</summary>
internal static class BankApplication
{
    public static WebApplication Build(WebApplicationBuilder builder)
    {
        builder.AddNode("bank", mesh =>
        {
            mesh.AddService<IAccount, AccountService>();
            if (builder.Configuration["Bank:Callers"] is { } tokens)
            {
                mesh.AddHoconFile(tokens);
            }

            if (builder.Configuration["Bank:Database"] is { } database)
            {
                mesh.UsePostgres(database);
            }
        });

        var app = builder.BuildWithGateway();
        app.MapGet("/accounts/{owner}", (string owner, IMesh mesh) => mesh.Get<IAccount>(owner).Show());
        return app;
    }

    /// <summary>Builds a node without services. Its deposit shows that it has joined a node that has a stored certificate.</summary>
    public static WebApplication BuildCaller(WebApplicationBuilder builder)
    {
        builder.AddNode("bank", _ => { });
        builder.Services.AddHostedService<Payday>();
        return builder.Build();
    }

    private sealed class Payday(IMesh mesh, IMeshState node) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await node.WaitUntilReadyAsync(stoppingToken);
            await mesh.Get<IAccount>("janitor").Deposit(300);
        }
    }
}
