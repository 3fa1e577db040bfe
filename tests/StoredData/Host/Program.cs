// StoredData.Host APPLICATION [OPTION...]     runs a node of that application
// StoredData.Host APPLICATION replay EXPORT   replays the workflow instances of an export, and prints the result as JSON
using System.Text.Json;
using StoredData;
using StoredData.Bakery;
using StoredData.Bank;
using StoredData.Clinic;
using StoredData.Depot;
using StoredData.Harbor;
using StoredData.Hotel;
using StoredData.News;
using StoredData.School;

if (args is [var application, "replay", var export])
{
    var result = application switch
    {
        "depot" => DepotApplication.Replay(export),
        "clinic" => ClinicApplication.Replay(export),
        _ => throw new ArgumentException($"The application '{application}' has no export of workflow instances."),
    };
    Console.WriteLine(JsonSerializer.Serialize(result, JsonSerializerOptions.Web));
    return;
}

var builder = WebApplication.CreateBuilder(args[1..]);
builder.Services.AddSingleton<Journal>();
var app = args[0] switch
{
    "Bank.Web" => BankApplication.Build(builder),
    "Bank.LastYear" => BankApplication.BuildCaller(builder),
    "news" => NewsApplication.Build(builder),
    "depot" => DepotApplication.Build(builder),
    "clinic" => ClinicApplication.Build(builder),
    "hotel" => HotelApplication.Build(builder),
    "school" => SchoolApplication.Build(builder),
    "bakery" => BakeryApplication.Build(builder),
    "harbor" => HarborApplication.Build(builder),
    _ => throw new ArgumentException($"The application '{args[0]}' is unknown."),
};
await app.RunAsync();
