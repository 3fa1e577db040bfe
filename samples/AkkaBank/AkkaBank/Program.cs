using Akka.Actor;
using Akka.Hosting;
using AkkaBank;
using Mesh;

var builder = WebApplication.CreateBuilder(args);
var database = builder.Configuration.GetConnectionString("bank")
    ?? throw new InvalidOperationException("The setting ConnectionStrings:bank is missing. Set it to a PostgreSQL database.");

// Each node is a branch with its own cash book. Two nodes must never write the same persistence ID, so there is no default.
var branch = builder.Configuration["Branch"] ?? throw new InvalidOperationException("The setting Branch is missing. Give each node its own branch.");

builder.Services.AddSingleton<AccountRecovery>();
builder.AddMesh(mesh => mesh
    .UsePostgresCluster(database)
    .AddAccounts()
    .AllowMessages(typeof(CashTaken), typeof(Booked)) // the journal stores these events as Akka's JSON
    .ConfigureAkka(akka => akka // the body of AddAkka
        .WithBankJournal(database)
        .WithActors((system, registry, resolver) =>
        {
            registry.Register<CashBook>(system.ActorOf(CashBook.CreateProps(branch), "cash-book"));
            registry.Register<Ledger>(system.ActorOf(Ledger.CreateProps(), "ledger"));
            registry.Register<Teller>(system.ActorOf(resolver.Props<Teller>(), "teller"));
        })));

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
app.MapGet("/ledger", (IRequiredActor<Ledger> ledger) => ledger.ActorRef.Ask<Totals>(new GetTotals(), Teller.Timeout));
app.Run();
