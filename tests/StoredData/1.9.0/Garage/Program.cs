using Akka.Actor;
using Akka.Hosting;
using Garage;
using Mesh;
using Mesh.Configuration;

var builder = WebApplication.CreateBuilder(args);
var site = new Site(builder.Configuration["Site"]!);
builder.Services.AddSingleton(site);
builder.AddMesh(mesh =>
{
    mesh.AddHoconFile(Path.Combine(AppContext.BaseDirectory, "garage.conf"))
        .ConfigureServiceDefaults(services => (services.QueueLimit, services.MaxQueueWait) = (5000, TimeSpan.FromMinutes(1))) // for a busy machine
        .AddLogbooks()
        .AddService<IWorkshop, Workshop>()
        .AddService<IBay, Bay>()
        .AddService<IGauge, Gauge>()
        .AddService<ILift, Lift>(lift => (lift.MailboxLimit, lift.RowReads) = (1, RowReads.Off))
        .AddService<Tickets>("tickets")
        .AddSchedule<IWorkshop>("sweep", "0 6 1 6 *", "UTC", workshop => workshop.Repair("sweep"), options => options.AllowOverlap = true)
        .AddSchedule<IWorkshop>("audit", "0 6 1 6 *", "UTC", workshop => workshop.Repair("audit"))
        .AllowMessages(typeof(Drive))
        .ConfigureAkka(akka => akka.AddHocon("garage.greeting = Welcome", HoconAddMode.Prepend))
        .ConfigureAkka((akka, services) => akka.WithActors((system, registry) =>
        {
            var (name, logbooks) = (services.GetRequiredService<Site>().Name, registry.Get<Logbooks>());
            registry.Register<Attendant>(system.ActorOf(Props.Create(() => new Attendant(name, logbooks)), "attendant"));
        }));

    if (site.IsDrill)
    {
        mesh.AddService<IEarlierPaintShop, EarlierPaintShop>();
    }
    else
    {
        mesh.AddService<IPaintShop, PaintShop>();
    }

    if (builder.Configuration.GetConnectionString("garage") is { } database)
    {
        mesh.UsePostgresCluster(database).ConfigureService("gauge", gauge => gauge.RowReads = RowReads.On);
    }
});

var app = builder.Build();
app.MapMesh("/mesh");
app.MapMeshServices("/api").AllowAnonymous();
app.MapGroup("/desk").MapBackgroundWork().MapActors().MapCalls().MapTestKit();
app.Run();
