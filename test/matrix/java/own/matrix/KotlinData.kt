package matrix

data class KotlinData(val amount: Long)
