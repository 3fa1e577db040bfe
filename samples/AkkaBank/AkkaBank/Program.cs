using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using AkkaBank;
using LinqToDB;
using Mesh;

var builder = WebApplication.CreateBuilder(args);
var database = builder.Configuration.GetConnectionString("bank");

// Each node is a branch with its own cash book. Two nodes must never write the same journal, so replicas get no default.
var branch = builder.Configuration["Branch"]
    ?? (database is null ? "main" : throw new InvalidOperationException("The setting Branch is missing. Give each node its own branch."));

builder.AddMesh(mesh =>
{
    mesh.AddAccounts()
        .AllowMessages(typeof(CashTaken)) // the journal stores this event as Akka's JSON
        .ConfigureAkka(akka => akka // the body of AddAkka
            .WithSqlPersistence(database ?? "Data Source=journal.db", database is null ? ProviderName.SQLiteMS : ProviderName.PostgreSQL15)
            .WithActors((system, registry, resolver) =>
            {
                registry.Register<CashBook>(system.ActorOf(CashBook.CreateProps(branch), "cash-book"));
                registry.Register<Teller>(system.ActorOf(resolver.Props<Teller>(), "teller"));
            }));

    if (database is not null)
    {
        mesh.UsePostgresCluster(database);
    }
});

var app = builder.Build();
app.UseMeshProblemDetails();
app.MapMesh("/mesh"); // health checks, metrics and the dashboard

app.MapPost("/deposits", (Deposit[] deposits, IRequiredActor<Teller> teller) =>
    teller.ActorRef.Ask<Balance[]>(new PayIn(deposits), Teller.Timeout));
app.MapPost("/accounts/{account}/withdrawals", (string account, long amount, IRequiredActor<Accounts> accounts) =>
    accounts.ActorRef.Ask<Balance>(new Withdraw(account, amount), Teller.Timeout));
app.MapGet("/accounts/{account}", (string account, IRequiredActor<Accounts> accounts) =>
    accounts.ActorRef.Ask<Balance>(new GetBalance(account), Teller.Timeout));
app.MapGet("/cash", (IRequiredActor<CashBook> cashBook) => cashBook.ActorRef.Ask<Cash>(new GetCash(), Teller.Timeout));
app.Run();
