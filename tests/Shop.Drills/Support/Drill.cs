// The tests mostly wait for other processes, so all classes run at once.
[assembly: CollectionBehavior(MaxParallelThreads = -1)]

namespace Shop.Drills.Support;

public static class Drill
{
    public static bool IsLong { get; } = Environment.GetEnvironmentVariable("SHOP_DRILL") == "long";
}
